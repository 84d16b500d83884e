#include "engine/data/recoded_text.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "engine/base/text_file.h"
#include "engine/data/data_words.h"
#include "engine/data/file_problem.h"

namespace rondo {

namespace {

/// The first few different ones, in the order of their codes. A whole word could identify a sample.
std::string lettersBeyondAscii(std::string_view text) {
    constexpr std::size_t kMaxLetters = 6;
    const auto continues = [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80; };
    std::set<std::string_view> letters;
    for (std::size_t at = 0; at < text.size() && letters.size() < kMaxLetters;) {
        const std::size_t begin = at++;
        while (at < text.size() && continues(text[at])) ++at;
        if (at - begin > 1) letters.insert(text.substr(begin, at - begin));
    }
    std::string list;
    for (const std::string_view letter : letters) list.append(list.empty() ? "" : " ").append(letter);
    return plainCell(list);
}

/// Another encoding would garble every letter of a UTF-8 file for the sake of a few stray bytes.
void refuseStrayBytes(const std::string& path, std::string_view bytes) {
    std::size_t letters = 0, strays = 0, firstStray = 0;
    for (std::string_view rest = bytes; !rest.empty();) {
        const std::size_t before = rest.size();
        const bool isValid = takeCharacter(rest) != kNoCharacter;
        if (before - rest.size() > 1)
            ++letters;
        else if (!isValid && strays++ == 0)
            firstStray = bytes.size() - before;
    }
    if (strays == 0 || letters <= strays || bytes.contains('\0')) return;
    const std::string_view beginning = bytes.substr(0, firstStray);
    const auto line = 1 + std::max(std::ranges::count(beginning, '\n'), std::ranges::count(beginning, '\r'));
    refuseFile(
        path,
        "line " + std::to_string(line) +
            " has a byte that is not UTF-8, although the rest of the file is. "
            "Correct that line, or set data.encoding to utf-8 to read the byte as an unknown character");
}

}  // namespace

std::string RecodedFiles::textOf(const std::string& path, std::string bytes, const std::string& encoding) {
    const bool isRecoded = !isUnicode(bytes);
    if (isRecoded && encoding == kDefaultEncoding) refuseStrayBytes(path, bytes);
    std::string text = textFrom(std::move(bytes), encoding);
    if (!isRecoded) return text;
    names.push_back(std::filesystem::path(path).filename().string());
    if (example.empty()) example = lettersBeyondAscii(text);
    return text;
}

void RecodedFiles::add(const RecodedFiles& others) {
    names.insert(names.end(), others.names.begin(), others.names.end());
    if (example.empty()) example = others.example;
}

void RecodedFiles::describeIn(DataSchema& schema, const std::string& encoding) const {
    if (encoding != kDefaultEncoding) schema.encoding = encoding;
    if (names.empty()) return;
    std::string text = listOfNames(names, 3) + (names.size() == 1 ? " is" : " are") +
                       " not Unicode, so Rondo uses the encoding " +
                       plainCell(encoding == kDefaultEncoding ? kGuessedEncoding : encoding);
    // Under differential privacy, nothing may depend on a training row.
    if (!example.empty() && !schema.fromTestRows) text += ", which gives characters such as " + example;
    if (encoding != kDefaultEncoding) return schema.notes.push_back(text);
    schema.warnings.push_back(text +
                              ". If the letters are wrong, set data.encoding or save the file as UTF-8");
}

}  // namespace rondo
