#include "engine/training/coordinator/period_cutter.h"

#include <algorithm>
#include <utility>

namespace rondo {

std::vector<double> StepPeriod::computing() const {
    std::vector<double> all;
    all.reserve(end.computed.size());
    for (const StepMark::Computed& last : end.computed) {
        StepMark::Computed first =
            all.size() < begin.computed.size() ? begin.computed[all.size()] : StepMark::Computed{};
        if (first.until == 0) first.until = begin.runSeconds;  // the worker had not reported yet
        const double covered = last.until - first.until;
        all.push_back(covered > 0 ? std::min(1.0, (last.seconds - first.seconds) / covered) * seconds() : 0);
    }
    return all;
}

PeriodCutter::PeriodCutter(StepMark first, std::int64_t stepsPerRound)
    : begin_(first), latest_(std::move(first)), stepsPerRound_(stepsPerRound), previousAt_(latest_.at) {}

bool PeriodCutter::completesBlock(std::int64_t stepsDone, double runSeconds) const {
    constexpr double kMinBlockSeconds = 0.15;
    return stepsDone / stepsPerRound_ > latest_.stepsDone / stepsPerRound_ &&
           runSeconds - latest_.runSeconds >= kMinBlockSeconds;
}

double PeriodCutter::typicalStepSeconds() const {
    std::vector<double> sorted(recent_.begin(), recent_.end());
    std::ranges::sort(sorted);
    return sorted.empty() ? 0 : sorted[(sorted.size() - 1) / 2];
}

void PeriodCutter::remember(double stepSeconds) {
    constexpr std::size_t kRememberedBlocks = 31;
    recent_.push_back(stepSeconds);
    if (recent_.size() > kRememberedBlocks) recent_.pop_front();
}

void PeriodCutter::extend(StepMark mark) {
    remember(StepPeriod{latest_, mark}.stepSeconds());
    latest_ = std::move(mark);
}

std::optional<StepPeriod> PeriodCutter::add(StepMark mark, bool isLast) {
    // Steps must be this many times slower or faster, for this long, to tell a change from noise.
    constexpr double kChange = 1.5, kPlainChange = 2.5, kMinPeriodSeconds = 1;
    constexpr std::int64_t kMinFinalSteps = 4;
    const double typical = typicalStepSeconds();
    const auto directionOf = [typical](double step) {
        if (typical > 0 && step > kChange * typical) return 1;
        return kChange * step < typical ? -1 : 0;
    };
    if (mark.stepsDone > latest_.stepsDone) {
        const double step = StepPeriod{latest_, mark}.stepSeconds();
        if (!deviating_.empty() && directionOf(deviating_.back()) != directionOf(step))
            for (const double earlier : std::exchange(deviating_, {})) remember(earlier);
        if (deviating_.empty()) beforeThem_ = {begin_, latest_, previousAt_};
        if (directionOf(step) == 0)
            remember(step);
        else
            deviating_.push_back(step);
        previousAt_ = latest_.at;
    }
    latest_ = std::move(mark);
    if (deviating_.empty()) return std::nullopt;
    const StepPeriod since{beforeThem_.end, latest_};
    const bool lasts = deviating_.size() >= (isLast ? 2U : 3U) && since.seconds() >= kMinPeriodSeconds;
    // Jitter only delays steps, so a few much faster ones at the end suffice.
    const bool hasRecovered =
        isLast && since.steps() >= kMinFinalSteps && kPlainChange * since.stepSeconds() < typical;
    if (!lasts && !hasRecovered) return std::nullopt;
    const bool isSlower = since.stepSeconds() > typical;
    recent_.assign(deviating_.begin() + 1, deviating_.end());  // the first one has both speeds
    deviating_.clear();
    // A single slow step may have been an outlier, or a part of the warm-up.
    if (beforeThem_.steps() < (isSlower ? 1 : 2)) return std::nullopt;
    begin_ = beforeThem_.end;
    return beforeThem_;
}

}  // namespace rondo
