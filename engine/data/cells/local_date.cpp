#include "engine/data/cells/local_date.h"

#define ONLY_C_LOCALE 1  // months have English names on every machine
#include <date/date.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <sstream>
#include <string>
#include <unordered_map>

namespace rondo {

namespace {

using DayFraction = std::chrono::duration<double, date::days::period>;

enum class DayPlace : std::uint8_t { Plain, Named, First, Second };
struct DateFormat {
    const char* pattern;
    char mark;  ///< the separator that a date must have to be tried; a space for the name of a month
    DayPlace day;
};
// Version numbers and codes look like dates with a short year, so that needs slashes, a month's name, or
// two digits in each place.
constexpr auto kDateFormats = std::to_array<DateFormat>({{"%Y-%m-%d", '-', DayPlace::Plain},
                                                         {"%Y/%m/%d", '/', DayPlace::Plain},
                                                         {"%d.%m.%Y", '.', DayPlace::Plain},
                                                         {"%d.%m.%y", '.', DayPlace::Named},
                                                         {"%d/%m/%Y", '/', DayPlace::First},
                                                         {"%m/%d/%Y", '/', DayPlace::Second},
                                                         {"%d/%m/%y", '/', DayPlace::First},
                                                         {"%m/%d/%y", '/', DayPlace::Second},
                                                         {"%d-%m-%Y", '-', DayPlace::First},
                                                         {"%m-%d-%Y", '-', DayPlace::Second},
                                                         {"%d %b %Y", ' ', DayPlace::Named},
                                                         {"%d %b %y", ' ', DayPlace::Named},
                                                         {"%b %d %Y", ' ', DayPlace::Named},
                                                         {"%b %d %y", ' ', DayPlace::Named},
                                                         {"%Y %b %d", ' ', DayPlace::Named},
                                                         {"%a %d %b %Y", ' ', DayPlace::Named},
                                                         {"%a %b %d %Y", ' ', DayPlace::Named}});
constexpr std::array kTwelveHourFormats{"%I:%M:%S %p", "%I:%M %p"};
constexpr std::array kClockFormats{"%H:%M:%S", "%H:%M"};
constexpr std::string_view kDateDigits = "0123456789", kDateMarks = " ,./-";

/// Creating a stream takes longer than parsing with it.
std::istringstream& streamOver(const std::string& text) {
    thread_local std::istringstream stream;
    stream.clear();
    stream.str(text);
    return stream;
}

/// The library needs about a microsecond for each format, and a column repeats its days and its times.
template <class Value>
Value parsedOnce(std::string_view text, Value (*parse)(std::string)) {
    constexpr std::size_t kMaxRemembered = 100'000;
    thread_local std::unordered_map<std::string, Value> known;
    if (known.size() == kMaxRemembered) known.clear();
    const auto [place, isNew] = known.try_emplace(std::string(text));
    if (isNew) place->second = parse(place->first);
    return place->second;
}

LocalDate dayIn(std::string text) {
    constexpr date::year kMinYear{1000};
    const bool hasName = text.find_first_not_of("0123456789 ,./-") != std::string::npos;
    if (hasName) {
        std::ranges::replace_if(
            text, [](char c) { return kDateMarks.find(c) != std::string_view::npos; }, ' ');
        if (const std::size_t at = text.find("ept "); at != std::string::npos) text.erase(at + 2, 1);
    }
    const char mark = hasName ? ' ' : text.at(text.find_first_of(kDateMarks));
    LocalDate found;
    for (const DateFormat& format : kDateFormats) {
        const bool hasShortYear = std::string_view(format.pattern).ends_with('y');
        if (format.mark != mark || (mark == '.' && hasShortYear && text.size() != std::size("31.01.24") - 1))
            continue;
        date::year_month_day day{};
        std::istringstream& stream = streamOver(text);
        if (!date::from_stream(stream, format.pattern, day) || stream.rdbuf()->in_avail() > 0 ||
            day.year() < kMinYear)
            continue;
        const auto days = static_cast<double>(date::sys_days(day).time_since_epoch().count());
        if (format.day != DayPlace::Second) found.dayFirst = days;
        if (format.day != DayPlace::First) found.monthFirst = days;
        if (hasShortYear) found.shortYear = static_cast<int>(day.year()) % 100;
        found.isPlain = format.day == DayPlace::Plain;
        if (found.dayFirst && found.monthFirst) break;
    }
    return found;
}

std::optional<std::chrono::nanoseconds> clockIn(std::string text) {
    std::ranges::replace(text, ',', '.');
    const bool hasTwelveHours = text.find_first_of("Mm") != std::string::npos;
    for (const auto* formats : {&kTwelveHourFormats, &kClockFormats}) {
        if (formats == &kTwelveHourFormats && !hasTwelveHours) continue;
        for (const char* pattern : *formats)
            if (std::chrono::nanoseconds time{}; date::from_stream(streamOver(text), pattern, time))
                return time;
    }
    return std::nullopt;
}

/// "+01:00" or "-0500". Anything else counts as UTC.
std::chrono::minutes zoneIn(std::string text) {
    std::erase(text, ':');
    std::chrono::minutes offset{}, unused{};
    // The library parses an offset only together with a time.
    date::from_stream(streamOver("0 " + text), "%H %z", unused, static_cast<std::string*>(nullptr), &offset);
    return offset;
}

}  // namespace

std::optional<double> LocalDate::read(DateOrder order, std::int64_t firstYear) const {
    if (order == DateOrder::Auto && dayFirst && monthFirst && *dayFirst != *monthFirst) return std::nullopt;
    const bool takesMonthFirst = order == DateOrder::MonthFirst || (order == DateOrder::Auto && !dayFirst);
    const std::optional<double> days = takesMonthFirst ? monthFirst : dayFirst;
    if (!days || !shortYear || firstYear == 0) return days;
    const date::sys_days posix{date::days(static_cast<int>(std::floor(*days)))};
    const date::year_month_day day(posix);
    const date::year year(static_cast<int>(firstYear + (*shortYear - firstYear % 100 + 100) % 100));
    return *days + (date::sys_days(year / day.month() / day.day()) - posix).count();
}

std::int64_t firstYearOf(const std::bitset<100>& shortYears) {
    constexpr std::size_t kPosixBegin = 69, kYears = 100;
    if (shortYears.none()) return 0;
    // The years begin after their longest gap. Later files get half of it on either side.
    const auto gapBefore = [&](std::size_t year) {
        std::size_t gap = 0;
        while (!shortYears[(year + kYears - gap - 1) % kYears]) ++gap;
        return gap;
    };
    std::optional<std::size_t> posix, best;
    for (std::size_t year = kPosixBegin; year < kPosixBegin + kYears; ++year) {
        if (!shortYears[year % kYears]) continue;
        if (!posix) posix = year;
        if (!best || gapBefore(year) > gapBefore(*best)) best = year;
    }
    if (!best || best == posix) return 0;
    return static_cast<std::int64_t>(1900 + *best % kYears - gapBefore(*best) / 2);
}

LocalDate localDate(std::string_view cell) {
    constexpr std::size_t kMinLength = 6, kMaxLength = 64, kMaxDayLength = 30, kMinDigits = 3;
    if (cell.size() < kMinLength || cell.size() > kMaxLength) return {};
    // The time begins with the number before the first colon.
    const std::size_t colon = cell.find(':');
    const bool hasTime = colon != std::string_view::npos;
    const std::size_t clock = hasTime ? cell.substr(0, colon).find_last_not_of(kDateDigits) + 1 : cell.size();
    std::string_view day = cell.substr(0, clock);
    if (hasTime) day = day.substr(0, day.find_last_not_of(" ,./-T_") + 1);
    std::size_t digits = 0, marks = 0;
    const auto isMark = [](char c) { return c == ' ' || (c >= ',' && c <= '/'); };
    for (std::size_t i = 0; i < day.size(); ++i) {
        digits += day[i] >= '0' && day[i] <= '9' ? 1 : 0;
        marks += i > 0 && isMark(day[i]) && !isMark(day[i - 1]) ? 1 : 0;
    }
    if (digits < kMinDigits || marks < 2 || day.size() > kMaxDayLength) return {};
    LocalDate found = parsedOnce(day, dayIn);
    if (!hasTime || !found.valid()) return found;

    const std::size_t zone = std::min(cell.find_first_of("+-", colon), cell.size());
    const auto time = parsedOnce(cell.substr(clock, zone - clock), clockIn);
    if (!time || *time >= std::chrono::hours(25)) return {};
    const auto minutes = std::chrono::floor<std::chrono::minutes>(*time);
    const std::chrono::minutes offset =
        zone < cell.size() ? parsedOnce(cell.substr(zone), zoneIn) : std::chrono::minutes();
    found.toExactTime = DayFraction(*time - minutes - offset).count();
    for (std::optional<double>* days : {&found.dayFirst, &found.monthFirst})
        if (*days) **days += static_cast<double>(minutes.count()) / 1440;
    return found;
}

}  // namespace rondo
