#include "engine/data/numeric_target.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <numeric>

#include "engine/base/plain_number.h"
#include "engine/base/random.h"

namespace rondo {

namespace {

constexpr double kMaxTarget = 1e30;

/// A number that depends only on the last sample's features.
std::uint64_t keyOfLastSample(const Samples& samples) {
    const auto features = static_cast<std::size_t>(samples.shape.features());
    std::uint64_t key = 0;
    if (samples.values.empty()) {
        for (const std::uint8_t pixel : std::span(samples.pixels).last(features)) key = 31 * key + pixel;
    } else {
        for (const float value : std::span(samples.values).last(features))
            key = 31 * key + std::bit_cast<std::uint32_t>(value);
    }
    return seedFor(key, "decile");
}

}  // namespace

bool looksLikeQuantity(std::vector<double> values, std::size_t maxClasses, const DataUse& use) {
    const std::size_t samples = values.size();
    std::ranges::sort(values);
    values.erase(std::unique(values.begin(), values.end()), values.end());
    if (values.size() > maxClasses) return true;
    if (use.needsClasses || values.size() <= kFewClasses) return false;
    // Under differential privacy these are the test samples alone, which may be too few to exceed the limit.
    if (use.privateRows && samples >= kFewRows && 10 * values.size() > 9 * samples) return true;
    return std::ranges::any_of(values, [](double value) { return value != std::floor(value); });
}

bool followsTrend(std::span<const double> labels, std::span<const float> inputs) {
    const std::size_t width = labels.empty() ? 0 : inputs.size() / labels.size();
    const auto count = static_cast<double>(labels.size());
    std::map<double, std::vector<std::size_t>> samplesOf;
    for (std::size_t i = 0; i < labels.size(); ++i) samplesOf[labels[i]].push_back(i);
    const auto values = static_cast<double>(samplesOf.size());
    const double meanLabel = std::accumulate(labels.begin(), labels.end(), 0.0) / count;
    double labelSquares = 0;
    for (const double label : labels) labelSquares += (label - meanLabel) * (label - meanLabel);
    // An analysis of variance for each feature: what the label's values explain, and how much of that a line
    // does. Both are fractions of the feature's variance, less what chance alone gives.
    double byValues = 0, byLine = 0, bestByLine = 0;
    for (std::size_t feature = 0; feature < width && count > values; ++feature) {
        const auto inputOf = [&](std::size_t sample) { return double{inputs[sample * width + feature]}; };
        double mean = 0, total = 0, between = 0, product = 0;
        for (std::size_t i = 0; i < labels.size(); ++i) mean += inputOf(i) / count;
        for (const auto& [label, samples] : samplesOf) {
            double sum = 0;
            for (const std::size_t sample : samples) {
                sum += inputOf(sample) - mean;
                total += (inputOf(sample) - mean) * (inputOf(sample) - mean);
            }
            between += sum * sum / static_cast<double>(samples.size());
            product += sum * (label - meanLabel);
        }
        if (!(total > 0)) continue;
        const double chance = (total - between) / (count - values), line = product * product / labelSquares;
        byValues += (between - (values - 1) * chance) / total;
        byLine += (line - chance) / total;
        bestByLine = std::max(bestByLine, line / total);
    }
    // Among K codes in random order, a line explains about 1 / (K - 1) of the differences.
    constexpr double kMinShareOfLine = 0.5, kMinChiSquare = 25;
    return count * bestByLine >= kMinChiSquare && byLine >= kMinShareOfLine * byValues;
}

void fitTarget(DataSchema& schema, std::vector<double> reference, bool standardise) {
    std::ranges::sort(reference);
    const auto refuse = [&](const std::string& why) {
        throw BadInput(Problem{schema.label.empty() ? "data.path" : "data.label", "the label " + why});
    };
    if (reference.empty() || (reference.size() > 1 && reference.front() == reference.back()))
        refuse(std::string("has the same value in all ") + (schema.fromTestRows ? "test" : "training") +
               " samples, so there is nothing to predict");
    if (std::max(-reference.front(), reference.back()) > kMaxTarget)
        refuse("has values beyond ±1e30; use a larger unit");
    const auto count = static_cast<double>(reference.size());
    const double mean = std::accumulate(reference.begin(), reference.end(), 0.0) / count;
    double squares = 0;
    for (const double value : reference) squares += (value - mean) * (value - mean);
    const double deviation = squares / count > 0 ? std::sqrt(squares / count) : 1;
    TargetSchema& target = schema.target.emplace();
    if (standardise) target = {mean, deviation};
    for (std::size_t decile = 1; decile < kTargetQuantiles; ++decile)
        target.deciles.push_back(reference[decile * reference.size() / kTargetQuantiles]);
    constexpr double kMaxScale = 20;
    if (!standardise && (std::hypot(mean, deviation) > kMaxScale || deviation < 1 / kMaxScale))
        schema.warnings.push_back(
            "The label has a mean of " + roundedNumber(mean, 2) + " and a standard deviation of " +
            roundedNumber(deviation, 2) +
            ", which can keep the model from learning. Set data.standardise to true to scale it");
}

void appendTarget(Samples& samples, const TargetSchema& target, double value) {
    samples.targets.push_back(
        static_cast<float>(std::clamp((value - target.mean) / target.std, -kMaxTarget, kMaxTarget)));
    // A frequent value, such as no rainfall, spans several deciles. Its samples are spread over them, so that
    // none is empty.
    const auto equal = std::ranges::equal_range(target.deciles, value);
    auto label = static_cast<std::uint64_t>(equal.begin() - target.deciles.begin());
    if (!equal.empty()) label += keyOfLastSample(samples) % (equal.size() + 1);
    samples.labels.push_back(static_cast<std::uint8_t>(label));
}

void roundDeciles(TargetSchema& target) {
    const double range = target.deciles.back() - target.deciles.front();
    if (!(range > 0) || !std::isfinite(range)) return;  // most samples have this value
    const double digits = std::floor(std::log10(range)) - 2, scale = std::pow(10, std::abs(digits));
    for (double& decile : target.deciles)
        decile = digits < 0 ? std::round(decile * scale) / scale : std::round(decile / scale) * scale;
}

std::string regressionNote() {
    return "Rondo chose regression because the label has many different values. Set data.target to class if "
           "they are categories";
}

}  // namespace rondo
