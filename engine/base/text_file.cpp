#include "engine/base/text_file.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr std::string_view kMarkUtf8 = "\xEF\xBB\xBF", kMarkLittle = "\xFF\xFE", kMarkBig = "\xFE\xFF";

/// Characters 0x80 to 0x9F; all others have the same number in Unicode.
constexpr std::array<char32_t, 32> kWindows1252{
    0x20AC, 0x81,   0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
    0x2039, 0x0152, 0x8D,   0x017D, 0x8F,   0x90,   0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
    0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x9D,   0x017E, 0x0178};

std::string fromWindows1252(std::string_view bytes) {
    std::string text;
    text.reserve(bytes.size() + bytes.size() / 8);
    for (const char c : bytes) {
        const auto byte = static_cast<unsigned char>(c);
        appendCharacter(text, byte >= 0x80 && byte < 0xA0 ? kWindows1252[byte - 0x80] : byte);
    }
    return text;
}

std::string fromUtf16(std::string_view bytes, bool bigEndian) {
    const auto unitAt = [&](std::size_t i) {
        const auto first = static_cast<unsigned char>(bytes[i]),
                   second = static_cast<unsigned char>(bytes[i + 1]);
        return static_cast<char32_t>(bigEndian ? first << 8 | second : second << 8 | first);
    };
    std::string text;
    text.reserve(bytes.size() / 2 + bytes.size() / 16);
    for (std::size_t i = 0; i + 1 < bytes.size(); i += 2) {
        char32_t unit = unitAt(i);
        if (unit >= 0xD800 && unit < 0xE000) {
            const char32_t next = unit < 0xDC00 && i + 3 < bytes.size() ? unitAt(i + 2) : 0;
            const bool pair = next >= 0xDC00 && next < 0xE000;
            unit = pair ? 0x10000 + ((unit - 0xD800) << 10) + (next - 0xDC00) : kNoCharacter;
            if (pair) i += 2;
        }
        appendCharacter(text, unit);
    }
    return text;
}

/// Recognises UTF-16 without a byte order mark. Text contains zero bytes only if each character takes two
/// bytes; spaces, digits and line ends then have them all at even or all at odd places.
enum class Unmarked { Bytes, Little, Big };
Unmarked widthUnmarked(std::string_view bytes) {
    constexpr std::size_t kLookedAt = 64u << 10;
    std::array<std::size_t, 2> zeros{};
    const std::size_t size = std::min(bytes.size(), kLookedAt);
    for (std::size_t i = 0; i < size; ++i)
        if (bytes[i] == 0) ++zeros[i % 2];
    // Any text has a space, digit or line end in each 128 bytes on average.
    const auto oneSided = [&](std::size_t many, std::size_t few) {
        return many > 0 && many * 128 >= size && few * 16 <= many;
    };
    if (bytes.size() % 2 == 0 && oneSided(zeros[1], zeros[0])) return Unmarked::Little;
    if (bytes.size() % 2 == 0 && oneSided(zeros[0], zeros[1])) return Unmarked::Big;
    return Unmarked::Bytes;
}

std::string fromUtf8OrOlder(std::string bytes) {
    std::size_t wide = 0, broken = 0;
    for (std::string_view rest = bytes; !rest.empty();) {
        const std::size_t before = rest.size();
        const char32_t character = takeCharacter(rest);
        const bool whole = character != kNoCharacter || before - rest.size() == 3;
        wide += whole && character >= 0x80;
        broken += !whole;
    }
    if (broken == 0) return bytes;
    // If most characters beyond ASCII are valid, this is damaged UTF-8 and not Windows-1252.
    if (wide < broken) return fromWindows1252(bytes);
    std::string text;
    for (std::string_view rest = bytes; !rest.empty();) appendCharacter(text, takeCharacter(rest));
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

std::string textFrom(std::string bytes) {
    const std::string_view all = bytes;
    if (all.starts_with(kMarkUtf8)) return withPlainLineEnds(fromUtf8OrOlder(bytes.substr(3)));
    if (all.starts_with(kMarkLittle)) return withPlainLineEnds(fromUtf16(all.substr(2), false));
    if (all.starts_with(kMarkBig)) return withPlainLineEnds(fromUtf16(all.substr(2), true));
    const Unmarked width = widthUnmarked(all);
    if (width != Unmarked::Bytes) return withPlainLineEnds(fromUtf16(all, width == Unmarked::Big));
    return withPlainLineEnds(fromUtf8OrOlder(std::move(bytes)));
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
