#include "engine/shared_cluster/trace/time_cell.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "engine/data/cells/local_date.h"

namespace rondo {

namespace {

constexpr double kMinuteSeconds = 60, kHourSeconds = 3600, kDaySeconds = 86'400;

/// Reads a time from left to right, and passes over spaces.
class TimeScanner {
  public:
    explicit TimeScanner(std::string_view text) : text_(text) { skip(0); }

    bool done() const { return text_.empty(); }
    bool take(std::string_view expected) {
        if (!text_.starts_with(expected)) return false;
        skip(expected.size());
        return true;
    }
    /// A number without a sign or an exponent.
    std::optional<double> number() {
        if (done() || text_.front() < '0' || text_.front() > '9') return std::nullopt;
        double value = 0;
        const auto [end, error] =
            std::from_chars(text_.data(), text_.data() + text_.size(), value, std::chars_format::fixed);
        skip(static_cast<std::size_t>(end - text_.data()));
        return error == std::errc() ? std::optional(value) : std::nullopt;
    }
    std::string_view word() {
        const std::string_view word = text_.substr(0, text_.find_first_of("0123456789 ,"));
        skip(word.size());
        return word;
    }

  private:
    void skip(std::size_t count) {
        text_.remove_prefix(std::min(text_.find_first_not_of(' ', count), text_.size()));
    }

    std::string_view text_;
};

/// "1h30m" or "2 days,".
std::optional<double> secondsWithUnits(TimeScanner text) {
    double seconds = 0;
    while (!text.done()) {
        const std::optional<double> count = text.number();
        const TimeUnit unit = timeUnitNamed(text.word());
        if (!count || unit == TimeUnit::Auto) return std::nullopt;
        seconds += *count * secondsPer(unit);
        text.take(",");
    }
    return seconds;
}

/// The offset from UTC of "Z", "+08:00", "-0500" or nothing.
std::optional<double> zoneOffset(TimeScanner text) {
    for (const std::string_view utc : {"Z", "UTC", "GMT"}) text.take(utc);
    if (text.done()) return 0;
    const double sign = text.take("+") ? 1 : text.take("-") ? -1 : 0;
    std::optional<double> hours = text.number(), minutes = text.take(":") ? text.number() : 0;
    if (sign == 0 || !hours || !minutes) return std::nullopt;
    if (*hours >= 30) {  // without a colon
        minutes = std::fmod(*hours, 100);
        hours = std::floor(*hours / 100);
    }
    text.take("UTC");
    return text.done() ? std::optional(sign * (*hours * kHourSeconds + *minutes * kMinuteSeconds))
                       : std::nullopt;
}

struct ClockReading {
    double seconds = 0;  ///< if it starts with hours
    bool twoFields = false;
};
std::optional<ClockReading> readClock(TimeScanner text) {
    std::optional<double> hours = text.number();
    const std::optional<double> minutes = text.take(":") ? text.number() : std::nullopt;
    const bool hasSeconds = text.take(":");
    const std::optional<double> seconds = hasSeconds ? text.number() : 0;
    if (!hours || !minutes || !seconds || *minutes >= 60 || *seconds >= 61) return std::nullopt;
    const bool am = text.take("AM") || text.take("am"), pm = text.take("PM") || text.take("pm");
    if (am || pm) hours = std::fmod(*hours, 12) + (pm ? 12 : 0);
    const std::optional<double> offset = zoneOffset(text);
    if (!offset) return std::nullopt;
    return ClockReading{*hours * kHourSeconds + *minutes * kMinuteSeconds + *seconds - *offset, !hasSeconds};
}

std::optional<double> secondsOfDate(std::string_view text, DateOrder order) {
    text = text.substr(0, text.find_last_not_of(" T,_") + 1);
    const std::optional<double> days = localDate(text).read(order);
    return days ? std::optional(*days * kDaySeconds) : std::nullopt;
}

/// The days in front of a clock: Slurm's "2-", or Python's "2 days, ".
std::optional<double> secondsOfLeadingDays(std::string_view text) {
    TimeScanner slurm(text);
    if (const auto days = slurm.number(); days && slurm.take("-") && slurm.done()) return *days * kDaySeconds;
    return secondsWithUnits(TimeScanner(text));
}

}  // namespace

TimeUnit timeUnitNamed(std::string_view word) {
    using enum TimeUnit;
    static constexpr std::pair<std::string_view, TimeUnit> kWords[]{
        {"ns", Nanos},     {"us", Micros},   {"ms", Millis},    {"msec", Millis}, {"millis", Millis},
        {"s", Seconds},    {"sec", Seconds}, {"secs", Seconds}, {"m", Minutes},   {"min", Minutes},
        {"mins", Minutes}, {"h", Hours},     {"hr", Hours},     {"hrs", Hours},   {"d", Days}};
    for (const auto& [name, unit] : kWords)
        if (word == name) return unit;
    constexpr auto kPlurals = namesOf(TimeUnit{});
    for (std::size_t unit = 1; unit < kPlurals.size(); ++unit)
        if (word == kPlurals[unit] || word == kPlurals[unit].substr(0, kPlurals[unit].size() - 1))
            return static_cast<TimeUnit>(unit);
    return Auto;
}

double secondsPer(TimeUnit unit) {
    constexpr std::array kSeconds{1.0, 1e-9, 1e-6, 1e-3, 1.0, kMinuteSeconds, kHourSeconds, kDaySeconds};
    static_assert(kSeconds.size() == namesOf(TimeUnit{}).size());
    return kSeconds[static_cast<std::size_t>(unit)];
}

std::optional<TimeCell> timeCell(std::string_view cell, DateOrder order) {
    using enum TimeCell::Form;
    const std::size_t colon = cell.find(':');
    if (colon == std::string_view::npos) {
        if (const auto date = secondsOfDate(cell, order)) return TimeCell{Date, *date};
        const auto seconds = cell.empty() ? std::nullopt : secondsWithUnits(TimeScanner(cell));
        return seconds ? std::optional(TimeCell{WithUnits, *seconds}) : std::nullopt;
    }
    const std::string_view front = cell.substr(0, cell.substr(0, colon).find_last_not_of("0123456789") + 1);
    const std::optional<ClockReading> clock = readClock(TimeScanner(cell.substr(front.size())));
    if (!clock) return std::nullopt;
    if (front.empty() && clock->twoFields) return TimeCell{ShortClock, clock->seconds / 60};
    if (const auto date = secondsOfDate(front, order)) return TimeCell{Date, *date + clock->seconds};
    const std::optional<double> days = secondsOfLeadingDays(front);
    return days ? std::optional(TimeCell{Clock, *days + clock->seconds}) : std::nullopt;
}

}  // namespace rondo
