#include "engine/base/quantity.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <span>

#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"

namespace rondo {

namespace {

constexpr auto kTimeUnits = std::to_array<DecimalUnit>({{1, "s"}, {1e-3, "ms"}, {1e-6, "µs"}, {1e-9, "ns"}});
constexpr auto kByteUnits = std::to_array<DecimalUnit>(
    {{1e18, "EB"}, {1e15, "PB"}, {1e12, "TB"}, {1e9, "GB"}, {1e6, "MB"}, {1e3, "kB"}, {1, "B"}});
constexpr auto kBandwidthUnits =
    std::to_array<DecimalUnit>({{1, "Gbit/s"}, {1e-3, "Mbit/s"}, {1e-6, "kbit/s"}});

DecimalUnit unitAmong(std::span<const DecimalUnit> units, double value) {
    // Slightly below the limit still counts as the larger unit: 0.9999999999 s is 1 s, not 1,000 ms.
    for (const DecimalUnit& unit : units)
        if (std::abs(value) >= unit.size * (1 - 1e-9)) return unit;
    return units.back();
}

std::string inBestUnit(double value, std::span<const DecimalUnit> units, const char* space) {
    // Rounding to three digits can reach the next unit.
    const DecimalUnit unit = unitAmong(units, value * 1.0005);
    return roundedNumber(value / unit.size, 3) + space + unit.name;
}

/// Two digits, or one below 0.1%, but never rounded up to 100.
std::string percentDigits(double fraction) {
    const double percent = 100 * fraction;
    int digits = std::abs(percent) < 0.1 ? 1 : 2;
    while (percent < 100 && digits < 5 && roundedNumber(percent, digits) == "100") ++digits;
    return roundedNumber(percent, digits);
}

}  // namespace

std::optional<Quantity> quantityNamed(std::string_view name) {
    const auto names = namesOf(Quantity{});
    const auto* const found = std::ranges::find(names, name);
    if (found == names.end()) return std::nullopt;
    return static_cast<Quantity>(found - names.begin());
}

std::string quantityText(double value, Quantity quantity) {
    if (!std::isfinite(value)) return "–";
    switch (quantity) {
        case Quantity::Number:
            return roundedNumber(value, 3);
        case Quantity::Count:
            return inGroups(plainNumber(std::round(value) + 0.0));
        case Quantity::Time:
            return value == 0 ? "0\u00a0s" : inBestUnit(value, kTimeUnits, "\u00a0");
        case Quantity::Bytes:
            return inBestUnit(value, kByteUnits, "\u00a0");
        case Quantity::Percent:
            return percentDigits(value) + "%";
        case Quantity::Points: {
            const std::string digits = plainNumber(std::round(1000 * value) / 10 + 0.0);
            return digits + (digits == "1" ? "\u00a0percentage point" : "\u00a0percentage points");
        }
        case Quantity::Times:
            return roundedNumber(value, 2) + "×";
    }
    return {};
}

DecimalUnit timeUnitFor(double seconds) {
    return unitAmong(kTimeUnits, seconds);
}

DecimalUnit byteUnitFor(double bytes) {
    return unitAmong(kByteUnits, bytes);
}

std::string formatPercent(double fraction) {
    if (!std::isfinite(fraction)) return "–";
    constexpr double kRoundingError = 1e-9;
    if (fraction > kRoundingError && fraction < 0.0005) return "<0.1%";
    const bool nearAnEnd =
        (fraction >= 0.0005 && fraction < 0.0095) || (fraction >= 0.995 && fraction < 0.9995);
    return nearAnEnd ? formatText("{:.1f}%", std::round(1000 * fraction) / 10)
                     : groupedDigits(std::llround(100 * fraction)) + "%";
}

std::string formatRatio(double ratio) {
    return (ratio >= 9.95 ? quantityText(ratio, Quantity::Count) : formatText("{:.1f}", ratio)) + "×";
}

std::string formatEpsilon(double epsilon) {
    if (!std::isfinite(epsilon)) return "∞";
    return epsilon < 1e6 ? formatText("{:.2f}", epsilon) : formatText("{:.3g}", epsilon);
}

std::string formatBandwidth(double gbitPerS) {
    return inBestUnit(gbitPerS, kBandwidthUnits, " ");
}

std::string formatLatency(double seconds) {
    return seconds == 0 ? "0 µs" : inBestUnit(seconds, kTimeUnits, " ");
}

std::string memoryText(double bytes) {
    return inBestUnit(bytes, kByteUnits, " ");
}

std::string groupedDigits(std::int64_t number) {
    return inGroups(std::to_string(number));
}

}  // namespace rondo
