#include "engine/data/cells/cell_number.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <optional>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/data/cells/local_date.h"

namespace rondo {

namespace {

constexpr double kLargestCell = 1e30;
constexpr std::size_t kLongestNumber = 1000;  // characters; each sign of money takes a call
constexpr std::size_t kExactDigits = 15;      // a double holds all whole numbers with so many
constexpr std::array<double, kExactDigits + 1> kTenTo{1,   1e1, 1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                                      1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15};

bool isPlainDigit(char c) {
    return c >= '0' && c <= '9';
}

/// Digits with at most one mark, and possibly an exponent.
std::optional<double> scientific(std::string_view digits) {
    std::array<char, 64> plain{};
    if (digits.empty() || digits.size() > plain.size() || (!isPlainDigit(digits[0]) && digits.size() < 2))
        return std::nullopt;
    if (!isPlainDigit(digits[0]) && !isPlainDigit(digits[1])) return std::nullopt;  // from_chars knows "inf"
    std::replace_copy(digits.begin(), digits.end(), plain.begin(), ',', '.');
    double value = 0;
    const auto [end, error] = std::from_chars(plain.data(), plain.data() + digits.size(), value);
    return error == std::errc() && end == plain.data() + digits.size() ? std::optional(value) : std::nullopt;
}

struct Currency {
    std::string_view sign;
    const char* usualSign;
    bool groupsByComma = false;
    bool hasLakhs = false;  ///< 1,23,456 is 123456
};
constexpr auto kCurrencies = std::to_array<Currency>({{"US$", "$", true},
                                                      {"R$", "R$"},
                                                      {"$", "$", true},
                                                      {"€", "€"},
                                                      {"£", "£", true},
                                                      {"¥", "¥", true},
                                                      {"EUR", "€"},
                                                      {"USD", "$", true},
                                                      {"GBP", "£", true},
                                                      {"CHF", "CHF"},
                                                      {"₹", "₹", true, true},
                                                      {"Rs.", "₹", true, true},
                                                      {"Rs ", "₹", true, true},
                                                      {"INR", "₹", true, true},
                                                      {"₩", "₩", true},
                                                      {"₱", "₱", true},
                                                      {"₦", "₦", true},
                                                      {"₽", "₽"},
                                                      {"₺", "₺"}});

/// Removes a sign of money from the beginning or the end of the cell.
const Currency* takeCurrency(std::string_view& cell) {
    for (const Currency& currency : kCurrencies) {
        if (cell.starts_with(currency.sign))
            cell.remove_prefix(currency.sign.size());
        else if (cell.ends_with(currency.sign))
            cell.remove_suffix(currency.sign.size());
        else
            continue;
        while (cell.starts_with(' ')) cell.remove_prefix(1);
        while (cell.ends_with(' ')) cell.remove_suffix(1);
        if (cell.ends_with("\u00A0")) cell.remove_suffix(2);
        return &currency;
    }
    return nullptr;
}

CellNumber amountIn(const Currency& currency, std::string_view amount) {
    if (amount.empty() || !isPlainDigit(amount.back())) return {};
    if (currency.hasLakhs && std::ranges::count(amount, ',') > 1) {
        std::string plain(amount);
        std::erase(plain, ',');
        CellNumber number = cellNumber(plain);
        if (number.isNumber()) number.mark = '.';
        return number;
    }
    CellNumber number = cellNumber(amount);
    number.groupsByComma = currency.groupsByComma;
    return number;
}

/// Reads ($1,200) and $(1,200). Without a currency, a number in parentheses may be a code or a footnote.
CellNumber amountInParentheses(std::string_view cell) {
    std::string plain(cell.substr(0, cell.size() - 1));
    const std::size_t opening = plain.find('(');
    if (opening == std::string::npos || plain.find_first_of("0123456789") < opening) return {};
    plain.erase(opening, 1);
    if (plain.find_first_of("()-") != std::string::npos) return {};
    CellNumber number = cellNumber(plain);
    if (!number.isNumber() || !number.currency) return {};
    number.value = -number.value;
    number.inParentheses = true;
    return number;
}

/// All that cellNumber() doesn't read at once.
CellNumber unusualNumber(std::string_view cell) {
    const auto isLetter = [](char c) { return (c | 32) >= 'a' && (c | 32) <= 'z'; };
    if (cell.empty() || cell.size() > kLongestNumber ||
        (isLetter(cell.front()) && !isPlainDigit(cell.back())))
        return {};
    if (cell.ends_with(')')) return amountInParentheses(cell);
    const bool debt = cell.starts_with('-');  // "-$5"
    std::string_view amount = cell.substr(debt ? 1 : 0);
    if (const Currency* currency = takeCurrency(amount)) {
        CellNumber number = amountIn(*currency, amount);
        if (debt) number.value = -number.value;
        number.currency = currency->usualSign;
        return number;
    }
    if (isLetter(cell.front())) return {};
    CellNumber number{CellNumber::Is::Sure};
    std::size_t marks = 0, last = 0;
    for (std::size_t i = 0; i < cell.size(); ++i)
        if (cell[i] == '.' || cell[i] == ',') ++marks, last = i, number.mark = cell[i];
    const bool negative = cell[0] == '-';
    const std::string_view digits = cell.substr(negative || cell[0] == '+' ? 1 : 0);
    if (const auto value = marks < 2 ? scientific(digits) : std::nullopt) {
        number.value = negative ? -*value : *value;
    } else if (const LocalDate date = localDate(cell); date.isPlain && date.dayFirst) {
        return {CellNumber::Is::Sure, 0, *date.dayFirst, true};
    } else {
        const TypedNumber typed = typedNumber(cell, false);
        if (typed.plain.empty()) return {};
        number.value = typed.value();
        if (!typed.sure()) number.is = CellNumber::Is::Open;
        // A mark that occurs twice parts thousands, so the other one is for decimals.
        if (marks > 0 && cell.find(number.mark) != last) number.mark = number.mark == '.' ? ',' : '.';
    }
    return std::abs(number.value) <= kLargestCell ? number : CellNumber{};
}

}  // namespace

std::string dateText(double days) {
    const double whole = std::floor(days);
    const std::chrono::year_month_day date{
        std::chrono::sys_days(std::chrono::days(static_cast<std::int64_t>(whole)))};
    const auto minutes = static_cast<int>(std::lround((days - whole) * 1440));
    std::array<char, 40> text{};
    const int size = std::snprintf(text.data(), text.size(), "%04d-%02u-%02u", static_cast<int>(date.year()),
                                   static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
    if (minutes > 0)
        std::snprintf(text.data() + size, text.size() - static_cast<std::size_t>(size), " %02d:%02d",
                      minutes / 60, minutes % 60);
    return text.data();
}

bool isMissingCell(std::string_view cell) {
    constexpr std::size_t kLongest = 4;
    if (cell.empty()) return true;
    if (cell.size() > kLongest) return false;
    for (const std::string_view word : {"?", "-", "–", "—", ".", "NA", "N/A", "#N/A", "NaN", "null", "none"})
        if (std::equal(cell.begin(), cell.end(), word.begin(), word.end(),
                       [](char a, char b) { return a == b || ((a | 32) == (b | 32) && (a | 32) >= 'a'); }))
            return true;
    return false;
}

CellNumber cellNumber(std::string_view cell) {
    const bool negative = !cell.empty() && cell[0] == '-';
    const std::size_t begin = negative || (!cell.empty() && cell[0] == '+') ? 1 : 0;
    std::size_t mark = 0;  // its place; 0: none yet
    std::uint64_t digits = 0;
    for (std::size_t i = begin; i < cell.size(); ++i) {
        if (isPlainDigit(cell[i]))
            digits = digits * 10 + static_cast<std::uint64_t>(cell[i] - '0');
        else if ((cell[i] == '.' || cell[i] == ',') && mark == 0 && i > begin)
            mark = i;
        else
            return unusualNumber(cell);
    }
    const std::size_t count = cell.size() - begin - (mark > 0 ? 1 : 0);
    if (count == 0 || count > kExactDigits) return unusualNumber(cell);
    // One division of exact numbers is rounded once, so this is the nearest double.
    const std::size_t behind = mark > 0 ? cell.size() - mark - 1 : 0;
    const double size = static_cast<double>(digits) / kTenTo[behind];
    const bool open = mark > 0 && behind == 3 && mark - begin <= 3 && cell[begin] != '0';
    return {open ? CellNumber::Is::Open : CellNumber::Is::Sure, mark > 0 ? cell[mark] : '\0',
            negative ? -size : size};
}

}  // namespace rondo
