#pragma once

#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace rondo {

/// A number with its noun in singular or plural: "1 step", "3 steps", "2 batches".
template <std::integral T>
std::string counted(T count, std::string_view thing) {
    std::string words = std::to_string(count) + ' ' + std::string(thing);
    const bool hisses = (thing.ends_with("ch") && !thing.ends_with("epoch")) || thing.ends_with("ss");
    if (count != 1) words += hisses ? "es" : "s";
    return words;
}

/// Of text files that are not Unicode, unless a setting names another one.
inline constexpr const char* kDefaultEncoding = "auto";
/// What kDefaultEncoding takes a file for that is not Unicode.
inline constexpr const char* kGuessedEncoding = "windows-1252";

/// Stands for bytes that aren't UTF-8.
inline constexpr char32_t kNoCharacter = 0xFFFD;

/// Removes the first character of UTF-8 text that isn't empty, and returns it; kNoCharacter for an invalid
/// byte.
inline char32_t takeCharacter(std::string_view& text) {
    const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
    const unsigned first = byte(0);
    const std::size_t size = first < 0x80 ? 1 : first < 0xC2 ? 0 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    char32_t character = size == 1 ? first : first & (0x7Fu >> size);
    bool whole = size > 0 && size <= text.size() && first < 0xF5;
    for (std::size_t i = 1; whole && i < size; ++i) {
        whole = (byte(i) & 0xC0) == 0x80;
        character = (character << 6) | (byte(i) & 0x3F);
    }
    // Overlong encodings, halves of UTF-16 pairs and numbers above the last character are invalid.
    whole = whole && !(size == 3 && character < 0x800) && !(size == 4 && character < 0x10000) &&
            !(character >= 0xD800 && character < 0xE000) && character < 0x110000;
    text.remove_prefix(whole ? size : 1);
    return whole ? character : kNoCharacter;
}

inline void appendCharacter(std::string& text, char32_t character) {
    const auto put = [&](char32_t byte) { text += static_cast<char>(byte); };
    if (character < 0x80) return put(character);
    if (character < 0x800) return put(0xC0 | (character >> 6)), put(0x80 | (character & 0x3F));
    if (character < 0x10000)
        put(0xE0 | (character >> 12));
    else
        put(0xF0 | (character >> 18)), put(0x80 | ((character >> 12) & 0x3F));
    put(0x80 | ((character >> 6) & 0x3F));
    put(0x80 | (character & 0x3F));
}

/// Makes sure that spreadsheets show a cell as text. They take text that begins with = + - @, a tab or a line
/// end for a formula, even in quotes, unless an apostrophe precedes it. Numbers stay as they are, and so does
/// a sign alone, such as the hyphen of a missing value.
inline std::string spreadsheetText(std::string_view cell) {
    // Full-width forms of = + - @, as typed on Japanese keyboards.
    constexpr std::string_view kWide[]{"\uFF1D", "\uFF0B", "\uFF0D", "\uFF20"};
    bool formula =
        cell.size() > 1 && std::string_view("=+-@\t\r\n").find(cell.front()) != std::string_view::npos;
    for (const std::string_view sign : kWide) formula = formula || cell.starts_with(sign);
    double value = 0;
    const auto [end, error] = std::from_chars(cell.data(), cell.data() + cell.size(), value);
    const bool number = error == std::errc() && end == cell.data() + cell.size();
    return (formula && !number ? "'" : "") + std::string(cell);
}

/// A cell of comma-separated values (RFC 4180), quoted so that programs that separate cells by semicolons or
/// tabs read it correctly too.
inline std::string csvCell(std::string_view text) {
    std::string cell = spreadsheetText(text);
    if (cell.find_first_of(",;\t\"\r\n") == std::string::npos) return cell;
    std::string quoted = "\"";
    for (const char c : cell) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
    return quoted + '"';
}

}  // namespace rondo
