#pragma once

#include <QString>

#include "engine/base/quantity.h"

namespace rondo::ui {

/// Text for a tick: as many digits as `step` needs, in the unit that suits the larger of value and step: "250
/// µs", "1.5 s". Minutes are never used.
QString timeText(double seconds, double step);
/// A duration with three significant digits: "12.3 ms".
QString durationText(double seconds);
inline QString millisecondsText(double ms) {
    return durationText(ms / 1000);
}
/// "12.3 kB"; 1 kB = 1,000 bytes.
QString bytesText(double bytes);
/// The capacity or the throughput of a link: "10 Mbit/s".
inline QString gigabitsText(double gbitPerS) {
    return QString::fromStdString(formatBandwidth(gbitPerS));
}
inline QString bandwidthText(double bytesPerSecond) {
    return gigabitsText(bytesPerSecond * 8 / 1e9);
}
/// The nominal latency of a link: "50 µs".
inline QString latencyText(double seconds) {
    return QString::fromStdString(formatLatency(seconds));
}
/// A number as a lesson's text quotes it.
inline QString quantityLabel(double value, Quantity quantity) {
    return QString::fromStdString(quantityText(value, quantity));
}

/// With one decimal, for accuracies and values that are compared: "95.3%"; "–" if it is not finite.
QString percentText(double fraction);
/// For labels and headlines: "62%", "99.6%", "<0.1%".
inline QString shortPercentText(double fraction) {
    return QString::fromStdString(formatPercent(fraction));
}
/// For reserving room for shortPercentText().
inline QString widestPercentText() {
    return shortPercentText(0.999);
}

/// "1,234,567".
QString countText(qint64 count);
/// The same, rounded to a whole number.
QString wholeText(double value);
/// In words from a million on: "70.6 billion".
QString largeCountText(std::int64_t count);
/// With trailing zeros, so that the values of a column line up: "2.00", "12.5", "1250".
QString threeDigitText(double value);
/// Three significant digits, whatever the size: "0.0123", "2.55e8".
QString significantText(double value);
/// A number with the digits that its step needs; very large or small ones with significant digits.
QString numberText(double value, double step);
/// The difference of `measured` from `predicted`: "+4.2%", "−3%", "±0%"; empty when predicted is 0 or
/// either is not finite.
QString differenceText(double measured, double predicted);

/// `one` for a single thing, else `many`, in which %1 is replaced by the number.
inline QString countedText(qint64 count, const QString& one, const QString& many) {
    return count == 1 ? one : many.arg(countText(count));
}

/// The number by which people know a step: events count steps from 0, everything on the screen from 1.
constexpr qint64 stepNumber(qint64 step) {
    return step + 1;
}

}  // namespace rondo::ui
