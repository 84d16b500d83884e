#include "engine/lessons/lecture/page_measures.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cmath>

#include "engine/base/plain_number.h"

namespace rondo {

namespace {

std::string measureLabel(Metric metric, const RunReports& reports) {
    if (metric == Metric::StepSeconds && figureOf("spec.algorithm.clients", reports)) return "Round time";
    if (metric == Metric::ClientEnergy) return "Energy in joules";
    const auto target = figureOf("spec.stop.accuracy", reports);
    if (metric == Metric::SecondsToTarget && target) return "Time to " + formatPercent(*target);
    if (metric == Metric::StepsToTarget && target) return "Steps to " + formatPercent(*target);
    return infoOf(metric).label;
}

}  // namespace

Quantity quantityOfUnit(MetricUnit unit) {
    switch (unit) {
        case MetricUnit::Count:
            return Quantity::Count;
        case MetricUnit::Fraction:
            return Quantity::Percent;
        case MetricUnit::Seconds:
        case MetricUnit::Milliseconds:
            return Quantity::Time;
        case MetricUnit::Bytes:
            return Quantity::Bytes;
        default:
            return Quantity::Number;
    }
}

std::string PageMeasure::quoted() const {
    return label + ": {{" + expression + " | " + std::string(nameOf(quantity)) + "}}";
}

std::optional<PageMeasure> measureOf(Metric metric, const RunReports& reports) {
    const MetricInfo& info = infoOf(metric);
    const std::string key = info.key, scale = info.unit == MetricUnit::Milliseconds ? " / 1000" : "";
    // A pipeline has its activation memory for each stage.
    for (const std::string& expression : {key + scale, "max(" + key + ".each)"})
        if (const auto value = figureOf(expression, reports); value && std::isfinite(*value))
            return PageMeasure{metric, measureLabel(metric, reports), expression, quantityOfUnit(info.unit),
                               *value};
    return std::nullopt;
}

std::vector<PageMeasure> measuresOf(const RunReports& reports) {
    std::vector<Metric> metrics{Metric::StepSeconds, Metric::TestAccuracy, Metric::Bubble, Metric::Seconds};
    for (std::size_t i = 0; i < kMetrics; ++i)
        if (const auto metric = static_cast<Metric>(i);
            infoOf(metric).better != MetricInfo::Better::Neither && !std::ranges::contains(metrics, metric))
            metrics.push_back(metric);
    std::vector<PageMeasure> measures;
    for (const Metric metric : metrics)
        if (auto measure = measureOf(metric, reports); measure && measure->value >= 0)
            measures.push_back(*std::move(measure));
    return measures;
}

EstimatedMeasure estimateOf(const PageMeasure& measure, const std::string& run) {
    DecimalUnit unit{1, ""};
    if (measure.quantity == Quantity::Time) unit = timeUnitFor(measure.value);
    if (measure.quantity == Quantity::Bytes) unit = byteUnitFor(measure.value);
    if (measure.quantity == Quantity::Percent) unit = {0.01, "%"};
    EstimatedMeasure estimate{measure.expression, unit.name, measure.value / unit.size, 100};
    estimate.figure.insert(estimate.figure.starts_with("max(") ? 4 : 0, '@' + run + '.');
    if (unit.size < 1) estimate.figure += " * " + plainNumber(std::round(1 / unit.size));
    if (unit.size > 1) estimate.figure += " / " + plainNumber(unit.size);
    if (measure.quantity == Quantity::Percent && estimate.value <= 100) return estimate;
    const double atLeast = estimate.value > 0 ? 1.25 * estimate.value : 1;
    const double decade = std::pow(10, std::floor(std::log10(atLeast)));
    estimate.high = (atLeast <= 3 * decade ? 3 : 10) * decade;
    return estimate;
}

}  // namespace rondo
