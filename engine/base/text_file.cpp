#include "engine/base/text_file.h"

#include <iconv.h>
#include <simdjson.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <memory>
#include <span>
#include <string_view>

#include "engine/base/text.h"
#include "engine/base/typed_input.h"

namespace rondo {

namespace {

struct ByteOrderMark {
    std::string_view bytes;
    const char* encoding;
    std::size_t width;  ///< of a code unit
};
constexpr auto kByteOrderMarks = std::to_array<ByteOrderMark>({{"\xEF\xBB\xBF", "UTF-8", 1},
                                                               {{"\xFF\xFE\0\0", 4}, "UTF-32LE", 4},
                                                               {{"\0\0\xFE\xFF", 4}, "UTF-32BE", 4},
                                                               {"\xFF\xFE", "UTF-16LE", 2},
                                                               {"\xFE\xFF", "UTF-16BE", 2}});

const ByteOrderMark* byteOrderMarkOf(std::string_view bytes) {
    for (const ByteOrderMark& mark : kByteOrderMarks)
        if (bytes.starts_with(mark.bytes)) return &mark;
    return nullptr;
}

/// Null if the system does not know the encoding.
std::unique_ptr<void, int (*)(iconv_t)> converterFrom(const std::string& encoding) {
    std::string name = encoding == kDefaultEncoding ? kGuessedEncoding : encoding;
    // These are Python's names.
    if (sameName(name, "latin-1")) name = "ISO-8859-1";
    if (sameName(name, "utf-8-sig")) name = "UTF-8";
    const iconv_t opened = iconv_open("UTF-8", name.c_str());
    return {reinterpret_cast<std::intptr_t>(opened) == -1 ? nullptr : opened, iconv_close};
}

/// Each invalid unit of `width` bytes becomes U+FFFD.
std::string convertedToUtf8(std::span<char> bytes, const std::string& encoding, std::size_t width) {
    const auto converter = converterFrom(encoding);
    if (!converter)
        throw BadInput(Problem{"data.encoding", "this system does not know the encoding " + encoding});
    std::string text;
    text.reserve(bytes.size());
    std::array<char, 65'536> block;
    // Returns false at an invalid unit. Without input, it writes what the converter has held back.
    const auto convert = [&](char** input, std::size_t* left) {
        char* output = block.data();
        std::size_t room = block.size();
        const bool isValid =
            iconv(converter.get(), input, left, &output, &room) != SIZE_MAX || errno == E2BIG;
        text.append(block.data(), output);
        return isValid;
    };
    char* input = bytes.data();
    for (std::size_t left = bytes.size(); left > 0;) {
        if (convert(&input, &left)) continue;
        appendCharacter(text, kNoCharacter);
        input += std::min(width, left);
        left -= std::min(width, left);
    }
    convert(nullptr, nullptr);
    return text;
}

std::string withPlainLineEnds(std::string text) {
    if (text.find('\r') == std::string::npos) return text;
    std::size_t end = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\r' && i + 1 < text.size() && text[i + 1] == '\n') continue;
        text[end++] = text[i] == '\r' ? '\n' : text[i];
    }
    text.resize(end);
    return text;
}

}  // namespace

bool isUnicode(std::string_view bytes) {
    return byteOrderMarkOf(bytes) || (bytes.find('\0') == std::string_view::npos &&
                                      simdjson::validate_utf8(bytes.data(), bytes.size()));
}

bool isKnownEncoding(const std::string& encoding) {
    return encoding == kDefaultEncoding || (!encoding.empty() && converterFrom(encoding));
}

std::string textFrom(std::string bytes, const std::string& encoding) {
    if (const ByteOrderMark* mark = byteOrderMarkOf(bytes))
        return withPlainLineEnds(
            convertedToUtf8(std::span(bytes).subspan(mark->bytes.size()), mark->encoding, mark->width));
    if (!isUnicode(bytes)) return withPlainLineEnds(convertedToUtf8(bytes, encoding, 1));
    return withPlainLineEnds(std::move(bytes));
}

std::string withoutCutCharacter(std::string bytes) {
    constexpr int kMaxContinuations = 3;
    const auto lastByte = [&] { return bytes.empty() ? 0 : static_cast<unsigned char>(bytes.back()); };
    for (int i = 0; i < kMaxContinuations && (lastByte() & 0xC0) == 0x80; ++i) bytes.pop_back();
    if (lastByte() >= 0xC0) bytes.pop_back();
    return bytes;
}

Result<std::string> beginningOf(const std::string& file, std::size_t most, const std::stop_token& stop) {
    std::error_code error;
    if (std::filesystem::is_directory(file, error)) return Problem{file, "is a folder, not a file"};
    errno = 0;
    std::ifstream in(file, std::ios::binary);
    if (!in) return Problem{file, errno == ENOENT ? "no such file" : "can't be read"};
    std::string bytes;
    std::array<char, 65'536> block;
    // The size isn't asked for: the file may be a pipe, or grow.
    while (bytes.size() < most && !stop.stop_requested()) {
        in.read(block.data(), static_cast<std::streamsize>(std::min(block.size(), most - bytes.size())));
        if (in.gcount() <= 0) break;
        bytes.append(block.data(), static_cast<std::size_t>(in.gcount()));
    }
    if (in.bad()) return Problem{file, "can't be read"};
    return bytes;
}

Result<std::string> readBytes(const std::string& file, std::size_t most, const std::string& what) {
    auto bytes = beginningOf(file, most + 1);
    if (!bytes || bytes->size() <= most) return bytes;
    const std::string limit =
        most < 1'000'000 ? std::to_string(most / 1000) + " kB" : std::to_string(most / 1'000'000) + " MB";
    return Problem{file, "is larger than " + limit + ", the limit for " + what};
}

Result<std::string> readTextFile(const std::string& file, std::size_t most, const std::string& what) {
    auto bytes = readBytes(file, most, what);
    return bytes ? Result<std::string>(textFrom(std::move(bytes).value())) : bytes;
}

}  // namespace rondo
