#include "engine/data/cells/local_date.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include "engine/base/typed_input.h"

namespace rondo {

namespace {

/// A number, or the name of a month.
struct DatePart {
    unsigned value = 0;
    std::size_t digits = 0;  ///< 0 for a name
};

std::optional<DatePart> takeDatePart(std::string_view& text) {
    static constexpr std::array<std::string_view, 12> kMonths{
        "january", "february", "march",     "april",   "may",      "june",
        "july",    "august",   "september", "october", "november", "december"};
    DatePart part;
    if (const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), part.value);
        error == std::errc()) {
        part.digits = static_cast<std::size_t>(end - text.data());
        text.remove_prefix(part.digits);
        return part.digits <= 4 ? std::optional(part) : std::nullopt;
    }
    const std::string_view name = text.substr(0, text.find_first_of(" ,./-"));
    for (const std::string_view month : kMonths) {
        ++part.value;
        if (name.size() < 3 || !sameName(name, month.substr(0, name.size()))) continue;
        text.remove_prefix(name.size());
        return part;
    }
    return std::nullopt;
}

std::string_view takeDateSeparator(std::string_view& text) {
    const std::string_view separator = text.substr(0, text.find_first_not_of(" ,./-"));
    text.remove_prefix(separator.size());
    return separator;
}

/// The fraction of a day; seconds and time zones are too small to matter for a feature.
std::optional<double> timeOfDay(std::string_view text) {
    if (text.empty()) return 0.0;
    takeDateSeparator(text);
    const auto hours = takeDatePart(text);
    if (!hours || hours->value > 24 || !text.starts_with(':')) return std::nullopt;
    text.remove_prefix(1);
    const auto minutes = takeDatePart(text);
    if (!minutes || minutes->digits != 2) return std::nullopt;
    const bool am = text.ends_with("AM") || text.ends_with("am");
    const bool pm = text.ends_with("PM") || text.ends_with("pm");
    const unsigned hour = (am || pm ? hours->value % 12 : hours->value) + (pm ? 12 : 0);
    return (hour * 60 + minutes->value) / 1440.0;
}

std::optional<double> daysSince1970(unsigned year, unsigned month, unsigned day, double time) {
    if (month > 12 || day > 31) return std::nullopt;
    const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(year)),
                                           std::chrono::month(month), std::chrono::day(day)};
    if (!date.ok()) return std::nullopt;
    return static_cast<double>(std::chrono::sys_days(date).time_since_epoch().count()) + time;
}

}  // namespace

std::optional<double> LocalDate::read(DateOrder order) const {
    if (order == DateOrder::DayFirst) return dayFirst;
    if (order == DateOrder::MonthFirst) return monthFirst;
    if (dayFirst && monthFirst && *dayFirst != *monthFirst) return std::nullopt;
    return dayFirst ? dayFirst : monthFirst;
}

LocalDate localDate(std::string_view cell) {
    constexpr std::size_t kShortest = 6, kLongest = 40;
    if (cell.size() < kShortest || cell.size() > kLongest ||
        std::ranges::count_if(cell, [](char c) { return c >= '0' && c <= '9'; }) < 3)
        return {};
    const auto first = takeDatePart(cell);
    const std::string_view separator = takeDateSeparator(cell);
    const auto second = takeDatePart(cell);
    const std::string_view nextSeparator = takeDateSeparator(cell);
    const auto last = takeDatePart(cell);
    const auto time = timeOfDay(cell);
    if (!first || !second || !last || !time || (last->digits != 2 && last->digits != 4)) return {};
    const unsigned year = last->value + (last->digits == 4 ? 0 : last->value < 69 ? 2000 : 1900);
    const auto dayFirst = daysSince1970(year, second->value, first->value, *time);
    const auto monthFirst = daysSince1970(year, first->value, second->value, *time);
    if (first->digits == 0) return second->digits > 0 ? LocalDate{monthFirst, monthFirst} : LocalDate{};
    if (second->digits == 0) return {dayFirst, dayFirst};
    // Version numbers and codes look like dates with a short year, unless they have slashes.
    if (separator != nextSeparator || (separator != "/" && last->digits != 4)) return {};
    if (separator == ".") return {dayFirst, dayFirst};
    return separator == "/" || separator == "-" ? LocalDate{dayFirst, monthFirst} : LocalDate{};
}

}  // namespace rondo
