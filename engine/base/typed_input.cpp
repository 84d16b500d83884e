#include "engine/base/typed_input.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>

#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr std::string_view kDigits = "0123456789";

/// The zeros of scripts whose keyboards type digits of their own: Arabic, Persian, Devanagari, Bengali, Thai,
/// full width.
constexpr std::array<char32_t, 6> kZeros{0x660, 0x6F0, 0x966, 0x9E6, 0xE50, 0xFF10};

constexpr char32_t kSpaces[]{' ', '\t', 0xA0, 0x2002, 0x2003, 0x2007, 0x2009, 0x200A, 0x202F, 0x3000};
constexpr char32_t kHyphens[]{'-', 0x2010, 0x2011, 0x2012, 0x2013, 0x2212, 0xFF0D};
constexpr char32_t kApostrophes[]{'\'', '_', 0x2019, 0x02BC, 0x66C, 0xFF07};

template <std::size_t N>
bool isOneOf(const char32_t (&all)[N], char32_t character) {
    return std::find(std::begin(all), std::end(all), character) != std::end(all);
}

/// Maps a character to the plain ASCII sign of the same meaning: a digit, - + . , % e, or ' and space between
/// thousands. Other ASCII characters stay as they are, all others become '?'.
char plainSign(char32_t c) {
    for (const char32_t zero : kZeros)
        if (c >= zero && c < zero + 10) return static_cast<char>('0' + (c - zero));
    if (isOneOf(kSpaces, c)) return ' ';
    if (isOneOf(kHyphens, c)) return '-';
    if (isOneOf(kApostrophes, c)) return '\'';
    if (c == 0xFF0B) return '+';
    if (c == 0xFF0E || c == 0x66B) return '.';
    if (c == 0xFF0C) return ',';
    if (c == 0xFF05 || c == 0x66A) return '%';
    if (c == 'E') return 'e';
    return c < 0x80 ? static_cast<char>(c) : '?';
}

std::string_view trimmedOf(std::string_view text) {
    const std::size_t begin = text.find_first_not_of(' ');
    return begin == std::string_view::npos ? std::string_view()
                                           : text.substr(begin, text.find_last_not_of(' ') - begin + 1);
}

bool isDigits(std::string_view text) {
    return !text.empty() && text.find_first_not_of(kDigits) == std::string_view::npos;
}

/// Removes thousands separators: "1234" for "1.234" with `mark` '.'. Every group has three digits, the first
/// one to three and no leading zero. Empty if the text isn't grouped like that.
std::optional<std::string> withoutThousands(std::string_view text, char mark) {
    std::string digits;
    for (bool first = true;; first = false) {
        const std::size_t end = text.find(mark);
        const std::string_view group = text.substr(0, end);
        if (!isDigits(group) || group.size() > 3 || (!first && group.size() != 3)) return std::nullopt;
        if (first && end != std::string_view::npos && group.starts_with('0')) return std::nullopt;
        digits += group;
        if (end == std::string_view::npos) return digits;
        text.remove_prefix(end + 1);
    }
}

/// All numbers that digits with separators can mean, in plain decimal notation: none, one or two.
std::vector<std::string> readingsOf(std::string_view text, bool whole) {
    const auto countOf = [&](char mark) { return std::count(text.begin(), text.end(), mark); };
    for (const char mark : {' ', '\''}) {
        if (countOf(mark) == 0) continue;
        const std::size_t decimal = text.find_first_of(".,");
        const auto thousands = withoutThousands(text.substr(0, decimal), mark);
        if (!thousands) return {};
        std::string rest = decimal == std::string_view::npos ? "" : std::string(text.substr(decimal));
        if (!rest.empty() && !isDigits(std::string_view(rest).substr(1))) return {};
        if (!rest.empty()) rest[0] = '.';
        return {*thousands + rest};
    }
    const std::size_t last = text.find_last_of(".,");
    if (last == std::string_view::npos)
        return isDigits(text) ? std::vector{std::string(text)} : std::vector<std::string>{};
    const char mark = text[last], otherMark = mark == '.' ? ',' : '.';
    const std::string_view before = text.substr(0, last), behind = text.substr(last + 1);
    if (countOf(mark) > 1) {
        const auto thousands = withoutThousands(text, mark);
        return thousands ? std::vector{*thousands} : std::vector<std::string>{};
    }
    if ((!behind.empty() && !isDigits(behind)) || (before.empty() && behind.empty())) return {};
    std::string units(before);
    if (countOf(otherMark) > 0) {
        const auto thousands = withoutThousands(before, otherMark);
        if (!thousands || behind.empty()) return {};  // "1.250," is the start of a list
        return {*thousands + '.' + std::string(behind)};
    }
    if (!before.empty() && !isDigits(before)) return {};
    const std::string decimal =
        (units.empty() ? "0" : units) + '.' + (behind.empty() ? "0" : std::string(behind));
    const bool isWhole = behind.find_first_not_of('0') == std::string_view::npos;
    const auto thousands = withoutThousands(text, mark);
    if (!thousands) return {decimal};
    // The program itself writes decimal points, so where decimals are allowed a point is one.
    if (!whole && mark == '.') return {decimal};
    if (whole && !isWhole) return {*thousands};
    return {decimal, *thousands};
}

/// The shortest JSON notation: "-12.5", "1e-05". Empty if the number is beyond a double's range.
std::string writtenPlainly(const std::string& number) {
    double value = 0;
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), value);
    if (error != std::errc() || end != number.data() + number.size() || !std::isfinite(value)) return {};
    std::array<char, 32> text{};
    if (std::abs(value) < 9e15 && value == std::floor(value))
        return {text.data(), std::to_chars(text.begin(), text.end(), static_cast<std::int64_t>(value)).ptr};
    return {text.data(), std::to_chars(text.begin(), text.end(), value).ptr};
}

/// The next letter or digit of a name, in lower case; 0 behind the last.
char32_t nextLetter(std::string_view& name) {
    while (!name.empty()) {
        char32_t c = takeCharacter(name);
        if (c >= 'a' && c <= 'z') return c;
        if (c > 0xFF00 && c < 0xFF5F) c -= 0xFEE0;  // full-width forms of ASCII characters
        if (c == '_' || isOneOf(kSpaces, c) || isOneOf(kHyphens, c)) continue;
        return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c;
    }
    return 0;
}

}  // namespace

bool sameName(std::string_view a, std::string_view b) {
    const auto beginsPlainly = [](std::string_view name) {
        return !name.empty() && name[0] >= 'a' && name[0] <= 'z';
    };
    if (beginsPlainly(a) && beginsPlainly(b) && a[0] != b[0]) return false;
    for (;;) {
        const char32_t one = nextLetter(a);
        if (one != nextLetter(b)) return false;
        if (one == 0) return true;
    }
}

double TypedNumber::value() const {
    double value = std::numeric_limits<double>::quiet_NaN();
    std::from_chars(plain.data(), plain.data() + plain.size(), value);
    return value;
}

TypedNumber typedNumber(std::string_view typed, bool whole) {
    std::string plain;
    while (!typed.empty()) plain += plainSign(takeCharacter(typed));
    std::string_view text = trimmedOf(plain);
    std::string sign, exponent;
    if (text.starts_with('-')) sign = "-";
    if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
    if (text.ends_with('%')) {
        exponent = "e-2";
        text = trimmedOf(text.substr(0, text.size() - 1));
    } else if (const std::size_t e = text.find('e'); e != std::string_view::npos) {
        std::string_view power = text.substr(e + 1);
        const bool negative = power.starts_with('-');
        if (negative || power.starts_with('+')) power.remove_prefix(1);
        if (!isDigits(power)) return {};
        exponent = (negative ? "e-" : "e") + std::string(power);
        text = text.substr(0, e);
    }
    // A point before an exponent is a decimal point also where a whole number is wanted: "1.5e3".
    const auto readings = readingsOf(text, whole && exponent.empty());
    if (readings.empty()) return {};
    TypedNumber number{writtenPlainly(sign + readings[0] + exponent), {}};
    if (readings.size() > 1) number.other = writtenPlainly(sign + readings[1] + exponent);
    // Keeps all digits of long whole numbers such as seeds, which a double would round.
    if (exponent.empty() && isDigits(readings[0]) && readings.size() == 1 && readings[0].size() < 19)
        number.plain =
            sign + readings[0].substr(std::min(readings[0].find_first_not_of('0'), readings[0].size() - 1));
    return number;
}

std::vector<std::string> typedList(std::string_view text) {
    std::string plain(text);
    std::replace_if(
        plain.begin(), plain.end(),
        [](char c) { return std::string_view("[](){}\t\n").find(c) != std::string_view::npos; }, ' ');
    const char parting = plain.find(';') != std::string::npos   ? ';'
                         : plain.find(',') != std::string::npos ? ','
                                                                : ' ';
    std::vector<std::string> entries;
    std::string_view rest = trimmedOf(plain);
    while (!rest.empty()) {
        const std::size_t end = std::min(rest.find(parting), rest.size());
        const std::string_view entry = trimmedOf(rest.substr(0, end));
        const bool restOfNumber = parting == ',' && entry.size() > 1 && entry[0] == '0' &&
                                  std::isdigit(static_cast<unsigned char>(entry[1])) && !entries.empty();
        if (restOfNumber)
            (entries.back() += ',') += entry;
        else if (!entry.empty() || parting != ' ')
            entries.emplace_back(entry);
        rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    return entries;
}

std::vector<std::string> typedTexts(std::string_view text) {
    std::vector<std::string> entries;
    std::string entry;
    const auto end = [&](bool last) {
        if (const std::string_view trimmed = trimmedOf(entry); !last || !trimmed.empty())
            entries.emplace_back(trimmed);
        entry.clear();
    };
    int open = 0;       // brackets behind a name
    char before = ' ';  // the last one that isn't a space
    for (const char c : text) {
        if (c == '(' && (open > 0 || std::isalnum(static_cast<unsigned char>(before)))) ++open;
        if (open == 0 && std::string_view(",;").find(c) != std::string_view::npos)
            end(false);
        else
            entry += open == 0 && std::string_view("[](){}\t\n").find(c) != std::string_view::npos ? ' ' : c;
        if (c == ')' && open > 0) --open;
        if (c != ' ') before = c;
    }
    end(true);
    return entries;
}

}  // namespace rondo
