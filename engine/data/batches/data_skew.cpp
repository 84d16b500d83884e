#include "engine/data/batches/data_skew.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <vector>

#include "engine/data/batches/client_split.h"

namespace rondo {

namespace {

double logWaysToChoose(double n, double k) {
    int sign = 0;
    return ::lgamma_r(n + 1, &sign) - ::lgamma_r(k + 1, &sign) - ::lgamma_r(n - k + 1, &sign);
}

/// The mean absolute deviation of the hypergeometric distribution: how far the count of a label is from its
/// mean when `drawn` of `all` samples are drawn, of which `labelled` have that label.
double meanCountDeviation(double all, double labelled, double drawn) {
    const double above = std::floor(drawn * labelled / all) + 1;
    if (above > std::min(drawn, labelled)) return 0;
    const double probability =
        std::exp(logWaysToChoose(labelled, above) + logWaysToChoose(all - labelled, drawn - above) -
                 logWaysToChoose(all, drawn));
    return 2 * above * (all - labelled - drawn + above) / all * probability;
}

/// The sums of the inputs of some samples.
struct InputSums {
    std::vector<double> sums;
    double count = 0;

    void add(std::span<const float> input) {
        sums.resize(input.size());
        for (std::size_t i = 0; i < input.size(); ++i) sums[i] += input[i];
        ++count;
    }
    /// The part of the samples' sum of squares that their mean explains.
    double explained() const {
        return std::inner_product(sums.begin(), sums.end(), sums.begin(), 0.0) / count;
    }
};

/// An analysis of variance with a cell for each owner and class. Chance alone explains a fraction with a
/// beta distribution, so its mean and three standard deviations are subtracted.
double featureSkewOf(const ClientSplit& split, const Samples& train) {
    std::map<std::uint8_t, InputSums> classes;
    std::vector<float> input(static_cast<std::size_t>(train.shape.features()));
    double squares = 0, byCells = 0, cells = 0;
    for (std::int64_t owner = 0; owner < split.clients(); ++owner) {
        std::map<std::uint8_t, InputSums> own;
        for (const std::int64_t sample : split.samplesOf(owner)) {
            const std::uint8_t label = train.labels[static_cast<std::size_t>(sample)];
            train.gather({&sample, 1}, input);
            own[label].add(input);
            classes[label].add(input);
            for (const double value : input) squares += value * value;
        }
        for (const auto& [label, cell] : own) byCells += cell.explained();
        cells += static_cast<double>(own.size());
    }
    double byClasses = 0, freedom = 0;
    for (const auto& [label, all] : classes) {
        byClasses += all.explained();
        freedom += all.count - 1;
    }
    constexpr double kRoundingError = 1e-9;
    if (freedom == 0 || !(squares - byClasses > kRoundingError * squares)) return 0;
    const double byChance = (cells - static_cast<double>(classes.size())) / freedom;
    const double deviation = std::sqrt(2 * byChance * (1 - byChance) / (freedom + 2));
    return std::max(0.0, (byCells - byClasses) / (squares - byClasses) - byChance - 3 * deviation);
}

}  // namespace

bool DataSkew::hasLabelSkew() const {
    // Small clients differ by chance, so the skew must exceed that of a random split in both ways.
    constexpr double kMinExcess = 0.1, kMinRatio = 1.25;
    return labels >= std::max(labelsIfIid + kMinExcess, kMinRatio * labelsIfIid);
}

bool DataSkew::hasFeatureSkew() const {
    // Of the variance within a class, which knowing a sample's client explains.
    constexpr double kMinFraction = 0.05;
    return features >= kMinFraction;
}

std::optional<DataSkew> labelSkewOf(std::span<const std::int32_t> counts, std::int64_t classes) {
    if (classes < 1 || classes > std::ssize(counts)) return std::nullopt;
    const auto width = static_cast<std::size_t>(classes);
    std::vector<std::int32_t> known;
    std::vector<double> labelled(width);
    std::map<double, double> ownersBySize;
    double owners = 0, all = 0;
    for (; counts.size() >= width; counts = counts.subspan(width)) {
        const auto own = counts.first(width);
        const double size = std::accumulate(own.begin(), own.end(), 0.0);
        if (size == 0 || std::ranges::min(own) < 0) continue;
        known.insert(known.end(), own.begin(), own.end());
        for (std::size_t label = 0; label < width; ++label) labelled[label] += own[label];
        ++ownersBySize[size];
        ++owners;
        all += size;
    }
    if (owners < 2) return std::nullopt;
    DataSkew skew{.labels = labelDivergence(known, classes)};
    for (const auto& [size, ownersOfSize] : ownersBySize)
        for (const double ofLabel : labelled)
            skew.labelsIfIid += meanCountDeviation(all, ofLabel, size) / size / 2 * ownersOfSize / owners;
    return skew;
}

std::optional<DataSkew> measureSkew(const ClientSplit& split, const Samples& train) {
    auto skew = labelSkewOf(labelCounts(split, train), train.shape.labels());
    // Without writers or a column of owners, every split deals the samples of a class at random.
    if (skew && !train.writers.empty()) skew->features = featureSkewOf(split, train);
    return skew;
}

}  // namespace rondo
