#include "engine/serving/arrivals.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/json/json_fault.h"
#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/user_path.h"
#include "engine/data/cells/cell_number.h"

namespace rondo {

namespace {

/// Ascending times in [0, count), uniform and independent: sums of exponential gaps, scaled.
std::vector<double> uniformTimes(std::int64_t count, std::uint64_t seed) {
    Random random(seedFor(seed, "requests"));
    std::vector<double> times;
    times.reserve(static_cast<std::size_t>(count));
    double sum = 0;
    const auto gap = [&] { return -std::log(1 - random.uniform()); };
    for (std::int64_t i = 0; i < count; ++i) times.push_back(sum += gap());
    const double scale = static_cast<double>(count) / (sum + gap());
    for (double& time : times) time *= scale;
    return times;
}

/// The second by which `expected` requests should have come, where each period ends with a burst.
double secondInBursts(const RequestsSpec& requests, double expected) {
    const double calm = (requests.burstEvery - requests.burstSeconds) * requests.perSecond;
    const double burstRate = requests.perSecond * requests.burstFactor;
    const double period = calm + requests.burstSeconds * burstRate;
    const double periods = std::floor(expected / period), rest = expected - periods * period;
    return periods * requests.burstEvery +
           (rest < calm ? rest / requests.perSecond
                        : requests.burstEvery - requests.burstSeconds + (rest - calm) / burstRate);
}

/// The next line without what surrounds its number: spaces, quotes, separators of empty columns.
std::string_view takeTimeLine(std::string_view& text) {
    constexpr std::string_view kAround = " \t\r\";,'";
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    line.remove_prefix(std::min(line.find_first_not_of(kAround), line.size()));
    const std::size_t last = line.find_last_not_of(kAround);
    return line.substr(0, last == std::string_view::npos ? 0 : last + 1);
}

/// The mark that is a decimal one for sure in some line; 0 if none tells.
char decimalMarkOf(std::string_view text) {
    while (!text.empty())
        if (const CellNumber number = cellNumber(takeTimeLine(text));
            number.is == CellNumber::Is::Sure && number.mark)
            return number.mark;
    return 0;
}

class TimesFile {
  public:
    TimesFile(const std::string& path, std::int64_t most) : path_(path) {
        constexpr std::size_t kMostBytes = 400'000'000;
        auto bytes = readBytes(resolvedPath(path), kMostBytes, "request arrival times");
        if (!bytes) throw BadInput(Problem{"requests.path", bytes.error()});
        if (const std::string kind = kindOfFile(*bytes); !kind.empty())
            refuse("is " + kind + "; expected a text file with one arrival time per line, in seconds");
        const std::string text = textFrom(std::move(bytes).value());
        const char mark = decimalMarkOf(text);
        std::string_view rest = text;
        while (!rest.empty() && std::ssize(times_) < most) {
            ++line_;
            const std::string_view cell = takeTimeLine(rest);
            if (!cell.empty()) add(cell, mark);
        }
        if (times_.empty()) refuse("has no arrival times; expected one per line, in seconds from the start");
    }
    std::vector<Picoseconds> take() { return std::move(times_); }

  private:
    void add(std::string_view cell, char mark) {
        const CellNumber number = cellNumber(cell);
        if (!number.isNumber()) {
            const bool isTitle = cell.find_first_of("0123456789") != 0 && times_.empty();
            if (isTitle && !std::exchange(titled_, true)) return;
            refuseLine(cell, "expected a single number of seconds");
        }
        const bool thousands = number.is == CellNumber::Is::Open && mark && number.mark != mark;
        const double seconds = thousands ? number.withThousands() : number.value;
        if (seconds < 0) refuseLine(cell, "expected 0 or more seconds from the start");
        if (seconds > secondsOf(kLongestRun)) refuseLine(cell, "expected at most 50 days, given in seconds");
        const Picoseconds time = picosecondsOf(seconds);
        if (!times_.empty() && time < times_.back())
            refuseLine(cell, "expected times in ascending order, but the previous time is " + last_);
        times_.push_back(time);
        last_ = cell;
    }
    [[noreturn]] void refuseLine(std::string_view cell, const std::string& what) const {
        refuse("line " + std::to_string(line_) + ": " + std::string(cell.substr(0, 60)) + ", " + what);
    }
    [[noreturn]] void refuse(const std::string& what) const {
        throw BadInput(Problem{"requests.path", path_ + ": " + what});
    }
    const std::string& path_;
    std::int64_t line_ = 0;
    bool titled_ = false;
    std::string last_;
    std::vector<Picoseconds> times_;
};

}  // namespace

double meanRate(const RequestsSpec& requests) {
    if (requests.arrivals == Arrivals::File) return 0;
    if (requests.arrivals != Arrivals::Burst) return requests.perSecond;
    return requests.perSecond *
           (1 + (requests.burstFactor - 1) * requests.burstSeconds / requests.burstEvery);
}

std::vector<Picoseconds> arrivalTimes(const RequestsSpec& requests, std::uint64_t seed) {
    if (requests.arrivals == Arrivals::File) return TimesFile(requests.path, requests.count).take();
    std::vector<Picoseconds> times;
    times.reserve(static_cast<std::size_t>(requests.count));
    if (requests.arrivals == Arrivals::Steady)
        for (std::int64_t i = 0; i < requests.count; ++i)
            times.push_back(picosecondsOf(static_cast<double>(i) / requests.perSecond));
    else
        for (const double expected : uniformTimes(requests.count, seed))
            times.push_back(picosecondsOf(requests.arrivals == Arrivals::Burst
                                              ? secondInBursts(requests, expected)
                                              : expected / requests.perSecond));
    if (times.back() >= kLongestRun)
        throw BadInput(
            Problem{"requests.count",
                    counted(requests.count, "request") +
                        " would take longer than the limit of 50 days; use fewer requests or a higher rate"});
    return times;
}

}  // namespace rondo
