#include "engine/results/metric_words.h"

#include <algorithm>
#include <cmath>

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/data/sources/data_files.h"

namespace rondo {

std::string measureTitle(Metric metric, const RunSpec& spec) {
    const bool hasRounds = traitsOf(spec).hasClients();
    std::string steps = hasRounds ? "Rounds" : "Steps";
    const std::string target =
        spec.stop.accuracy ? targetTitle(mainScoreOf(spec), *spec.stop.accuracy) : "target";
    if (metric == Metric::SecondsToTarget) return "Time to " + target;
    if (metric == Metric::StepsToTarget) return steps + " to " + target;
    if (metric == Metric::Steps) return steps;
    return metric == Metric::StepSeconds && hasRounds ? "Round time" : infoOf(metric).label;
}

Metric mainScoreOf(const RunSpec& spec) {
    return mainScoreFor(inspectData(dataOf(spec)).shape.isRegression());
}

std::string scoreText(Metric mainScore, double value) {
    const std::string text = measureText(mainScore, value);
    return mainScore == Metric::TestAccuracy ? text + " accuracy"
                                             : "an " + scoreNoun(mainScore) + " of " + text;
}

std::string testScoreText(Metric mainScore, double value) {
    const std::string text = measureText(mainScore, value);
    return mainScore == Metric::TestAccuracy ? text + " test accuracy"
                                             : "a test " + scoreNoun(mainScore) + " of " + text;
}

std::string targetTitle(Metric mainScore, double value) {
    return (mainScore == Metric::TestR2 ? "R² " : "") + measureText(mainScore, value);
}

std::string measureText(Metric metric, double value) {
    constexpr double kNegligible = 0.001;
    switch (infoOf(metric).unit) {
        case MetricUnit::Fraction:
            return formatPercent(value);
        case MetricUnit::Seconds:
            return quantityText(value, Quantity::Time);
        case MetricUnit::Milliseconds:
            return quantityText(value / 1000, Quantity::Time);
        case MetricUnit::Bytes:
            return quantityText(value, Quantity::Bytes);
        case MetricUnit::Joules:
            return roundedNumber(value, 3) + "\u00a0J";
        case MetricUnit::Epsilon:
            return formatEpsilon(value);
        case MetricUnit::R2:
            return roundedNumber(std::round(1000 * value) / 1000 + 0.0, 3);
        case MetricUnit::Target:
            return roundedNumber(value, 3);
        case MetricUnit::Count:
        case MetricUnit::Number:
        case MetricUnit::Loss:
            break;
    }
    if (value > 0 && value < kNegligible) return "<0.001";
    return quantityText(value, value >= 1000 && value < 1e9 ? Quantity::Count : Quantity::Number);
}

std::string measureText(Metric metric, MetricRange range) {
    std::string low = measureText(metric, range.min);
    const std::string high = measureText(metric, range.max);
    if (low == high) return low;
    if (std::isinf(range.max)) return low + " or more";
    const auto unitOf = [](const std::string& text) {
        return text.substr(text.find_last_of("0123456789") + 1);
    };
    if (unitOf(low) == unitOf(high)) low.resize(low.size() - unitOf(low).size());
    return low + (range.min < 0 ? " to " : "–") + high;
}

bool isScore(Metric metric) {
    return std::string_view(infoOf(metric).key).ends_with("_accuracy") ||
           infoOf(metric).unit == MetricUnit::R2;
}

bool differsNotably(Metric metric, double a, double b) {
    // Another seed moves an accuracy by a point or two, whereas counts and bytes are exact.
    constexpr double kAccuracyPoints = 0.02, kOtherPoints = 0.005, kExactRatio = 1.01, kRatio = 1.05;
    const MetricUnit unit = infoOf(metric).unit;
    if (measureText(metric, a) == measureText(metric, b)) return false;
    if (isScore(metric)) return std::abs(a - b) >= kAccuracyPoints;
    if (unit == MetricUnit::Fraction) return std::abs(a - b) >= kOtherPoints;
    const bool isExact = unit == MetricUnit::Count || unit == MetricUnit::Bytes;
    return std::max(a, b) > (isExact ? kExactRatio : kRatio) * std::min(a, b);
}

}  // namespace rondo
