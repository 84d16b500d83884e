#include "engine/studies/paired_race.h"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <numeric>
#include <ranges>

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

/// Higher is better. Other scores of the classes follow the macro F1.
std::vector<double> jackknifeOfMetric(Metric metric, const TestJackknife& all) {
    if (metric == Metric::TestAccuracy || metric == Metric::TestR2) return all.score;
    if (metric == Metric::Auc) return all.auc;
    if (metric >= Metric::MacroPrecision && metric <= Metric::LowestF1) return all.macroF1;
    if (metric != Metric::TestLoss && infoOf(metric).unit != MetricUnit::Target) return {};
    return all.loss | std::views::transform(std::negate()) | std::ranges::to<std::vector>();
}

std::vector<double> meanJackknife(Metric metric, const RunOutcome& run) {
    std::vector<double> sums = jackknifeOfMetric(metric, run.jackknife);
    for (const RunOutcome& repeat : run.repeats) {
        const std::vector<double> values = jackknifeOfMetric(metric, repeat.jackknife);
        if (values.size() != sums.size()) return {};
        std::ranges::transform(sums, values, sums.begin(), std::plus());
    }
    for (double& sum : sums) sum /= static_cast<double>(run.repeats.size() + 1);
    return sums;
}

}  // namespace

PairedRace::PairedRace(Metric metric, std::span<const RunOutcome* const> runs)
    : PairedRace(metric, valuesBySeed(metric, runs)) {
    for (const RunOutcome* run : runs) jackknives_.push_back(meanJackknife(metric, *run));
}

bool PairedRace::beatsOnOtherSamples(std::size_t first, std::size_t other, double significance) const {
    if (jackknives_.empty() || jackknives_[first].size() < 2 ||
        jackknives_[first].size() != jackknives_[other].size())
        return true;
    std::vector<double> gains(jackknives_[first].size());
    std::ranges::transform(jackknives_[first], jackknives_[other], gains.begin(), std::minus());
    const auto [mean, deviation] = MeanAndDeviation::of(gains);
    const auto parts = static_cast<double>(gains.size());
    const double error = deviation * (parts - 1) / std::sqrt(parts);
    return mean > error * quantile(complement(boost::math::students_t(parts - 1), significance));
}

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
    return cdf(complement(boost::math::students_t(seeds - 1), t)) <= significance &&
           beatsOnOtherSamples(first, other, significance);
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
