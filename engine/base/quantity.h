#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/names.h"

// Numbers as people read them. The window has the same functions for QString in ui/kit/number_text.h.
namespace rondo {

/// How a lesson writes a number, in its text and on its charts.
enum class Quantity {
    Number,   ///< three significant digits: "0.805"
    Count,    ///< "2,202"
    Time,     ///< from seconds: "15.2 ms"
    Bytes,    ///< "3.44 MB", with 1 kB = 1,000 bytes
    Percent,  ///< from a fraction: "60%", "2.5%", "99.9%"
    Points,   ///< from a difference of fractions: "1.3 percentage points"
    Times     ///< "2.5×"
};
constexpr auto namesOf(Quantity) {
    return nameList("number", "count", "time", "bytes", "percent", "points", "times");
}

std::optional<Quantity> quantityNamed(std::string_view name);
/// A no-break space joins the number and its unit. A value that is not finite is written as "–".
std::string quantityText(double value, Quantity quantity);

/// A decimal unit, such as {1e-3, "ms"}.
struct DecimalUnit {
    double size;
    const char* name;
};
/// The largest unit that is not larger than the value, or else the smallest unit.
DecimalUnit timeUnitFor(double seconds);
DecimalUnit byteUnitFor(double bytes);

/// A whole percentage, with one decimal where that would hide a small part: "62%", "0.4%", "99.6%", "<0.1%".
std::string formatPercent(double fraction);
/// A compression ratio: "2.0×", "500×".
std::string formatRatio(double ratio);
/// The privacy loss: "2.60"; "∞" if it is unbounded.
std::string formatEpsilon(double epsilon);
/// Up to three significant digits and a unit: "10 Mbit/s", "2.5 Gbit/s".
std::string formatBandwidth(double gbitPerS);
/// "50 µs", "1.25 ms".
std::string formatLatency(double seconds);
/// "797 kB", "31.4 GB".
std::string memoryText(double bytes);
inline std::string memoryText(std::int64_t bytes) {
    return memoryText(static_cast<double>(bytes));
}
/// With thousands separators: "16,384".
std::string groupedDigits(std::int64_t number);

}  // namespace rondo
