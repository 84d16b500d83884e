#include "engine/base/text.h"

#include <algorithm>
#include <array>

#include "engine/base/json/json_fault.h"
#include "engine/base/random.h"
#include "engine/base/text_file.h"
#include "engine/base/user_path.h"
#include "engine/data/dataset.h"
#include "engine/data/kind_readers.h"
#include "engine/data/recoded_text.h"

namespace rondo {

namespace {

constexpr std::size_t kMostTextBytes = 64'000'000;
constexpr std::size_t kMostSymbols = 255;  // label 255 is kNotCounted

[[noreturn]] void refuseText(const std::string& file, const std::string& why) {
    throw BadInput(Problem{"data.path", file + ": " + why});
}

/// Reads a text file, or its first `most` bytes up to the end of a line.
std::string contentsOf(const TextData& data, std::size_t most, RecodedFiles& recoded) {
    const std::string& path = data.path;
    const std::string file = resolvedPath(path);
    auto read = beginningOf(file, std::min(most, kMostTextBytes + 1));
    if (!read) refuseText(path, read.problems()[0].what + windowsPathHint(path));
    std::string bytes = std::move(read).value();
    if (bytes.size() > kMostTextBytes)
        refuseText(path, "is larger than " + std::to_string(kMostTextBytes / 1'000'000) +
                             " MB, the limit for a text");
    if (bytes.size() == most) {
        const std::size_t end = std::min(bytes.rfind('\n'), most);
        bytes.resize(end - end % 2);  // no half character of UTF-16
        if (!isUnicode(bytes)) bytes = withoutCutCharacter(std::move(bytes));
    }
    const std::string kind = kindOfFile(bytes);
    std::string text = recoded.textOf(path, std::move(bytes), data.encoding);
    if (text.empty()) refuseText(path, "is empty");
    const auto control = std::count_if(text.begin(), text.end(), [](char c) {
        return static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\t' && c != '\f' && c != '\33';
    });
    if (static_cast<std::size_t>(control) > text.size() / 100)
        refuseText(path, "is not plain text; it " +
                             (kind.empty() ? "has " + counted(control, "control character") : "is " + kind));
    return text;
}

/// A text as numbers: each character's place among the different characters of the file, in Unicode's order.
/// If there are more than 255, the rarest share the last number.
struct SymbolText {
    std::vector<std::uint8_t> symbols;
    std::int64_t different = 0;
    std::u32string alphabet = {};  ///< the character of each symbol
};

SymbolText toSymbols(std::string_view text, const std::string& file) {
    std::vector<std::uint32_t> times(0x110000);
    std::size_t size = 0;
    for (std::string_view rest = text; !rest.empty(); ++size) ++times[takeCharacter(rest)];
    std::vector<char32_t> alphabet;
    for (char32_t c = 0; c < times.size(); ++c)
        if (times[c] > 0) alphabet.push_back(c);
    if (alphabet.size() < 2)
        refuseText(file, "has only one distinct character, so there is nothing to learn");
    SymbolText found;
    found.different = static_cast<std::int64_t>(std::min(alphabet.size(), kMostSymbols));
    if (alphabet.size() > kMostSymbols) {
        std::stable_sort(alphabet.begin(), alphabet.end(),
                         [&](char32_t a, char32_t b) { return times[a] > times[b]; });
        alphabet.resize(kMostSymbols - 1);
        std::sort(alphabet.begin(), alphabet.end());
    }
    std::fill(times.begin(), times.end(), static_cast<std::uint32_t>(alphabet.size()));
    for (std::size_t i = 0; i < alphabet.size(); ++i) times[alphabet[i]] = static_cast<std::uint32_t>(i);
    found.alphabet.assign(alphabet.begin(), alphabet.end());
    found.alphabet.resize(static_cast<std::size_t>(found.different), kNoCharacter);
    found.symbols.reserve(size);
    while (!text.empty()) found.symbols.push_back(static_cast<std::uint8_t>(times[takeCharacter(text)]));
    return found;
}

Dataset piecesOf(const SymbolText& read, const TextData& spec, std::uint64_t seed) {
    const std::vector<std::uint8_t>& text = read.symbols;
    const auto size = static_cast<std::int64_t>(text.size()), forTraining = size - size / 10;
    if (size - forTraining <= spec.length)
        refuseText(spec.path, "has " + counted(size, "character") + " but needs more than " +
                                  std::to_string(10 * spec.length) +
                                  ", so that the 10% held out for testing exceeds the sequence length of " +
                                  std::to_string(spec.length));

    const auto pieces = [&](std::int64_t from, std::int64_t to, std::int64_t count, const char* purpose) {
        Samples samples;
        samples.shape = {{spec.length}, read.different, spec.length};
        for (std::int64_t i = 0; i < count; ++i) {
            Random random(seedFor(seed, purpose, static_cast<std::uint64_t>(i)));
            const auto begin =
                text.begin() + from +
                static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(to - from - spec.length)));
            samples.pixels.insert(samples.pixels.end(), begin, begin + spec.length);
            samples.labels.insert(samples.labels.end(), begin + 1, begin + 1 + spec.length);
        }
        return samples;
    };
    Dataset data{pieces(0, forTraining, spec.train, "text"),
                 pieces(forTraining, size, spec.test, "text test")};
    data.alphabet = read.alphabet;
    return data;
}

}  // namespace

std::u32string alphabetOf(const TextData& data, std::size_t most) {
    RecodedFiles recoded;
    return toSymbols(contentsOf(data, most, recoded), data.path).alphabet;
}

/// Symbols are the different characters of the file (SymbolText). Reads up to 64 MB; longer files and those
/// that aren't text are problems of `data.path`.
Dataset TextData::load(const LoadOptions& options) const {
    RecodedFiles recoded;
    Dataset data =
        piecesOf(toSymbols(contentsOf(*this, std::string::npos, recoded), path), *this, options.seed);
    recoded.describeIn(data.schema, encoding);
    return data;
}

Dataset readBytesOfText(const TextData& spec, std::uint64_t seed) {
    auto bytes = readBytes(resolvedPath(spec.path), kMostTextBytes, "a text");
    if (!bytes) refuseText(spec.path, bytes.problems()[0].what);
    std::array<bool, 256> occurs{};
    for (const char c : *bytes) occurs[static_cast<std::uint8_t>(c)] = true;
    std::array<std::uint8_t, 256> places{};
    SymbolText text;
    for (std::size_t byte = 0; byte < occurs.size(); ++byte)
        if (occurs[byte]) {
            places[byte] = static_cast<std::uint8_t>(text.different++);
            text.alphabet += static_cast<char32_t>(byte < 0x80 ? byte : kNoCharacter);
        }
    for (const char c : *bytes) text.symbols.push_back(places[static_cast<std::uint8_t>(c)]);
    return piecesOf(text, spec, seed);
}

}  // namespace rondo
