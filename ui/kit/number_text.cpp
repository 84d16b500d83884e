#include "ui/kit/number_text.h"

#include <algorithm>
#include <cmath>

#include "ui/tr.h"

namespace rondo::ui {

namespace {

int digitsFor(double step) {
    if (!(step > 0)) return 0;
    return std::clamp(static_cast<int>(std::ceil(-std::log10(step) - 1e-9)), 0, 12);
}

/// Three significant digits, no exponent.
QString threeDigits(double value) {
    const double size = std::abs(value);
    const int digits = size >= 99.95 ? 0 : size >= 9.995 ? 1 : 2;
    const bool whole = std::abs(value - std::round(value)) < 1e-9 * size;  // 20 of 10^1.30103
    return QString::number(value, 'f', whole && size < 1000 ? 0 : digits);
}

QString withUnit(DecimalUnit (*unitFor)(double), double value) {
    if (!std::isfinite(value)) return QStringLiteral("–");
    if (value == 0) return QStringLiteral("0 ") + QString::fromUtf8(unitFor(0).name);
    // Rounding to three digits may reach the next unit.
    const DecimalUnit unit = unitFor(value * 1.0005);
    return threeDigits(value / unit.size) + QChar(0x00a0) + QString::fromUtf8(unit.name);
}

}  // namespace

QString timeText(double seconds, double step) {
    const DecimalUnit unit = timeUnitFor(std::max(std::abs(seconds), step));
    return QString::number(seconds / unit.size, 'f', digitsFor(step / unit.size)) + QChar(0x00a0) +
           QString::fromUtf8(unit.name);
}

QString durationText(double seconds) {
    if (seconds == 0) return QStringLiteral("0 s");
    return withUnit(timeUnitFor, seconds);
}
QString bytesText(double bytes) {
    return withUnit(byteUnitFor, bytes);
}
QString percentText(double fraction) {
    return std::isfinite(fraction) ? QString::number(fraction * 100, 'f', 1) + u'%' : QStringLiteral("–");
}

QString countText(qint64 count) {
    return QString::fromStdString(groupedDigits(count)).replace(u'-', u'−');
}

QString wholeText(double value) {
    return countText(std::llround(value));
}

QString largeCountText(std::int64_t count) {
    const auto value = static_cast<double>(count);
    for (const auto& [size, format] :
         {std::pair(1e12, tr("%1 trillion")), {1e9, tr("%1 billion")}, {1e6, tr("%1 million")}})
        if (value >= size * 0.9995) return format.arg(significantText(value / size));
    return countText(count);
}

QString threeDigitText(double value) {
    return numberText(value, value >= 100 ? 1 : value >= 10 ? 0.1 : 0.01);
}

QString significantText(double value) {
    QString text = QString::number(value, 'g', 3);
    const auto exponent = text.indexOf('e');
    return exponent < 0 ? text : text.left(exponent + 1) + QString::number(text.mid(exponent + 1).toInt());
}

QString numberText(double value, double step) {
    const double size = std::max(std::abs(value), step);
    if (size >= 1e6 || (size > 0 && size < 1e-4)) return significantText(value);
    if (step >= 1 && std::abs(value) >= 10'000) return countText(std::llround(value));
    return QString::number(value, 'f', digitsFor(step));
}

QString differenceText(double measured, double predicted) {
    if (!std::isfinite(measured) || !std::isfinite(predicted) || predicted == 0) return {};
    const double percent = (measured / predicted - 1) * 100;
    const double size = std::abs(percent);
    if (size < 0.05) return QStringLiteral("±0%");
    const QString sign = percent < 0 ? QString(QChar(0x2212)) : QStringLiteral("+");
    return sign + QString::number(size, 'f', size < 9.95 ? 1 : 0) + QStringLiteral("%");
}

}  // namespace rondo::ui
