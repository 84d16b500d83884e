#include "engine/results/step_meters.h"

#include <algorithm>
#include <cmath>

namespace rondo {

void BubbleMeter::add(std::int64_t step, const StageShare& stage) {
    const std::lock_guard lock(mutex_);
    auto& told = open_[step];
    told.push_back(stage);
    if (static_cast<int>(told.size()) < ranks_) return;
    sum_.fractions += bubbleOf(told);
    ++sum_.steps;
    open_.erase(step);
}

void BubbleMeter::goOn(const Sum& before) {
    const std::lock_guard lock(mutex_);
    open_.clear();
    sum_ = before;
}

std::optional<double> BubbleMeter::fraction() const {
    const auto [fractions, steps] = sum();
    return steps > 0 ? std::optional(fractions / static_cast<double>(steps)) : std::nullopt;
}

BubbleMeter::Sum BubbleMeter::sum() const {
    const std::lock_guard lock(mutex_);
    return sum_;
}

std::optional<Consensus> ConsensusMeter::add(std::int64_t step, std::span<const float> weights) {
    const std::lock_guard lock(mutex_);
    Sums& sums = open_[step];
    sums.weights.resize(weights.size());
    for (std::size_t i = 0; i < weights.size(); ++i) {
        const double value = weights[i];
        sums.weights[i] += value;
        sums.squares += value * value;
    }
    if (++sums.workers < workers_) return std::nullopt;
    const double n = workers_;
    Consensus consensus;
    consensus.mean.reserve(weights.size());
    double meanSquares = 0;
    for (const double sum : sums.weights) {
        consensus.mean.push_back(static_cast<float>(sum / n));
        meanSquares += sum / n * (sum / n);
    }
    // Rounding errors could make it negative.
    consensus.distance = std::sqrt(std::max(0.0, sums.squares / n - meanSquares));
    open_.erase(step);
    return consensus;
}

void CoreWaitMeter::add(std::int64_t step, double seconds) {
    constexpr std::size_t kMaxSteps = 1024;
    const std::lock_guard lock(mutex_);
    double& longest = longest_[step];
    total_ = total_.value_or(0) + std::max(0.0, seconds - longest);
    longest = std::max(longest, seconds);
    if (longest_.size() > kMaxSteps) longest_.erase(longest_.begin());
}

std::optional<double> CoreWaitMeter::total() const {
    const std::lock_guard lock(mutex_);
    return total_;
}

}  // namespace rondo
