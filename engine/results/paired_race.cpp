#include "engine/results/paired_race.h"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <numeric>

#include "engine/base/mean_and_deviation.h"

namespace rondo {

namespace {

std::vector<std::vector<std::optional<double>>> valuesBySeed(Metric metric,
                                                             std::span<const RunOutcome* const> runs) {
    std::vector<std::vector<std::optional<double>>> values;
    for (const RunOutcome* run : runs) {
        values.emplace_back();
        for (const RunOutcome* seed : run->seeds()) values.back().push_back((*seed)[metric]);
    }
    return values;
}

}  // namespace

PairedRace::PairedRace(Metric metric, std::span<const RunOutcome* const> runs)
    : PairedRace(metric, valuesBySeed(metric, runs)) {}

PairedRace::PairedRace(Metric metric, const std::vector<std::vector<std::optional<double>>>& values)
    : metric_(metric), isRatio_(infoOf(metric).better != MetricInfo::Better::Higher), order_(values.size()) {
    constexpr double kTiny = 1e-12;
    std::size_t seeds = values.empty() ? 0 : values.front().size();
    double largest = kTiny;
    for (const auto& run : values) {
        seeds = std::min(seeds, run.size());
        for (const std::optional<double>& value : run) largest = std::max(largest, value.value_or(0));
    }
    // A seed that has diverged or missed its target scores 0, or takes twice as much as the worst other one.
    const auto meritOf = [&](const std::optional<double>& value) {
        if (!isRatio_) return std::max(0.0, value.value_or(0));
        return -std::log(std::max(kTiny, value.value_or(2 * largest)));
    };
    for (const auto& run : values) {
        std::vector<double>& merits = merits_.emplace_back(seeds);
        std::ranges::transform(std::span(run).first(seeds), merits.begin(), meritOf);
        means_.push_back(MeanAndDeviation::of(merits).mean);
    }
    std::ranges::iota(order_, 0);
    std::ranges::stable_sort(order_, std::greater(), [this](std::size_t run) { return means_[run]; });
}

bool PairedRace::isNotable(double merit, double other) const {
    return isRatio_ ? differsNotably(metric_, std::exp(-merit), std::exp(-other))
                    : differsNotably(metric_, merit, other);
}

bool PairedRace::beats(std::size_t first, std::size_t other, double significance) const {
    // A few coarse results can have equal differences by chance, which would look like certainty.
    constexpr double kMinDeviation = 0.01;
    std::vector<double> gains(merits_[first].size());
    if (gains.size() < 2 || !isNotable(means_[first], means_[other])) return false;
    std::ranges::transform(merits_[first], merits_[other], gains.begin(), std::minus());
    const auto [mean, deviation] = MeanAndDeviation::of(gains);
    const auto seeds = static_cast<double>(gains.size());
    const double t = mean * std::sqrt(seeds) / std::max(deviation, kMinDeviation);
    return cdf(complement(boost::math::students_t(seeds - 1), t)) <= significance;
}

std::vector<std::size_t> PairedRace::leaders(double significance) const {
    const auto runs = static_cast<double>(order_.size());
    std::vector<std::size_t> found;
    for (const std::size_t run : order_)
        if (found.empty() || !beats(order_.front(), run, significance / (runs * (runs - 1))))
            found.push_back(run);
    return found;
}

bool PairedRace::isDeadHeat() const {
    if (order_.size() < 2) return true;
    return std::ranges::equal(merits_[order_[0]], merits_[order_[1]],
                              [this](double a, double b) { return !isNotable(a, b); });
}

}  // namespace rondo
