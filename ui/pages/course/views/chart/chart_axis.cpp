#include "ui/pages/course/views/chart/chart_axis.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "engine/base/plain_number.h"
#include "ui/kit/number_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/tr.h"

namespace rondo::ui {

void ChartAxis::fit(const std::vector<double>& values) {
    std::vector<double> shown;
    std::ranges::copy_if(values, std::back_inserter(shown), [this](double value) { return canShow(value); });
    known = !shown.empty();
    if (!known) shown = {1};
    low = log ? std::ranges::min(shown) : std::min(0.0, std::ranges::min(shown));
    high = log ? std::ranges::max(shown) : std::max(0.0, std::ranges::max(shown));
    if (!names.isEmpty()) low = 0.7;
    if (high <= low) high = log ? 10 * low : 1;
}

void ChartAxis::roundEnds() {
    constexpr double kSlack = 1e-9;
    if (log) {
        const std::vector<double> round = logTicks(low / 3, high * 3, 1000);
        low = *std::prev(std::ranges::upper_bound(round, low * (1 + kSlack)));
        high = *std::ranges::lower_bound(round, high * (1 - kSlack));
        return;
    }
    const double step = tickStep(high - low, 10);
    low = std::floor(low / step + kSlack) * step;
    high = std::ceil(high / step - kSlack) * step;
}

bool ChartAxis::canShow(double value) const {
    return std::isfinite(value) && (!log || value > 0);
}

double ChartAxis::fractionOf(double value) const {
    if (value <= low) return 0;
    return std::min(1.0, log ? std::log(value / low) / std::log(high / low) : (value - low) / (high - low));
}

std::vector<double> ChartAxis::ticks(int maxTicks) const {
    if (!known) return {};
    maxTicks = std::max(1, maxTicks);
    if (log) return logTicks(low * 0.999, high * 1.001, maxTicks + 1);
    const double step = tickStep(high - low, maxTicks);
    return ticksBetween(low, high,
                        quantity == Quantity::Count || !names.isEmpty() ? std::max(1.0, step) : step);
}

QString ChartAxis::tickText(double tick) const {
    if (tick == 0 && quantity != Quantity::Percent) return QStringLiteral("0");
    // Two digits, as in a lesson's text, would turn a tick at 97.5% into 98%.
    if (quantity == Quantity::Percent) return QString::fromStdString(roundedNumber(100 * tick) + "%");
    if (quantity == Quantity::Times) return QString::fromStdString(roundedNumber(tick) + "×");
    return valueText(tick);
}

QString ChartAxis::valueText(double value, std::optional<MetricRange> band) const {
    if (!band) return valueText(value);
    if (metric) return QString::fromStdString(measureText(*metric, *band));
    return tr("%1–%2").arg(valueText(band->min), valueText(band->max));
}

QString ChartAxis::valueText(double value) const {
    if (!names.isEmpty()) return names.value(qRound(value) - 1);
    if (metric) return QString::fromStdString(measureText(*metric, value));
    return quantityLabel(value, quantity).remove(QStringLiteral("percentage "));
}

QString ChartAxis::titled(const QString& name) const {
    if (!log) return name;
    return name.isEmpty() ? tr("Log scale") : tr("%1 (log scale)").arg(name);
}

}  // namespace rondo::ui
