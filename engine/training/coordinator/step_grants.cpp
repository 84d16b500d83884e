#include "engine/training/coordinator/step_grants.h"

#include <algorithm>
#include <cmath>

namespace rondo {

StepGrants::StepGrants(RunControl& control, int ranks, Step first, std::int64_t planned,
                       std::int64_t meetEvery, std::int32_t underWay, double slowMotion)
    : control_(control),
      planned_(planned),
      meetEvery_(meetEvery),
      first_(first.value),
      underWay_(underWay),
      slowMotion_(slowMotion),
      met_(meetEvery > 0 ? first.value / meetEvery * meetEvery : 0),
      ranks_(static_cast<std::size_t>(ranks), Progress{first.value - 1, first.value - 1, first.value - 1}) {}

void StepGrants::report(Rank rank, Step step, Nanoseconds ended) {
    Progress& progress = ranks_[rank.index()];
    if (progress.ended.count() > 0 && ended > progress.ended) {
        const double took = secondsOf(realTimeOf(ended - progress.ended, slowMotion_));
        progress.stepSeconds = took;
        stepSeconds_ = stepSeconds_ == 0 ? took : 0.9 * stepSeconds_ + 0.1 * took;
    }
    progress.ended = ended;
    progress.reported = std::max(progress.reported, step.value);
}

Step StepGrants::furthest() const {
    std::int32_t furthest = first_ - 1;
    for (const Progress& progress : ranks_)
        if (!progress.left) furthest = std::max(furthest, progress.granted);
    return Step{furthest};
}

bool StepGrants::expects(Rank rank, Step step) const {
    const Progress& progress = ranks_[rank.index()];
    return !progress.left && step.value == progress.reported + 1 && step.value <= progress.granted;
}

void StepGrants::stopBefore(Rank rank, Step step) {
    Progress& progress = ranks_[rank.index()];
    progress.stopsBefore = std::min(progress.stopsBefore, std::max(step.value, progress.sent + 1));
}

bool StepGrants::hasStoppedBefore(Rank rank, Step step) const {
    const Progress& progress = ranks_[rank.index()];
    return progress.waitsBefore >= std::max(step.value, progress.stopsBefore) &&
           progress.granted >= progress.stopsBefore;
}

void StepGrants::releaseAll() {
    for (Progress& progress : ranks_) progress.stopsBefore = kNever;
}

void StepGrants::settle(bool together) {
    const std::int32_t last = furthest().value;
    for (Progress& progress : ranks_) progress.restsAfter = together ? last : progress.granted;
}

void StepGrants::proceed() {
    for (Progress& progress : ranks_) progress.restsAfter = kNever;
}

void StepGrants::waits(Rank rank, Step before) {
    Progress& progress = ranks_[rank.index()];
    // Not if the permission for that step is already under way.
    if (before.value > progress.sent) progress.waitsBefore = before.value;
}

void StepGrants::leaves(Rank rank) {
    ranks_[rank.index()].left = true;
}

std::int32_t StepGrants::ahead(const Progress& rank) const {
    constexpr double kSeconds = 0.05;
    // A slow rank that held a further step of a shared budget would make it long after the others have ended.
    if (control_.sharedStepsLeft() && (rank.stepSeconds == 0 || rank.stepSeconds > kSeconds)) return 1;
    if (stepSeconds_ <= 0) return 2;
    double steps = std::ceil(kSeconds / stepSeconds_);
    // A straggler must not hold much of a shared budget when the others run out.
    if (const auto left = control_.sharedStepsLeft())
        steps = std::min(steps, static_cast<double>(*left) / static_cast<double>(16 * ranks_.size()));
    return static_cast<std::int32_t>(std::clamp(steps, 2.0, 256.0));
}

std::optional<StepGrants::Grant> StepGrants::next(Rank rank) {
    Progress& progress = ranks_[rank.index()];
    if (progress.left || progress.over) return std::nullopt;
    std::int64_t most = std::int64_t{progress.reported} + ahead(progress) + underWay_;
    if (planned_ > 0) most = std::min(most, planned_ - 1);
    if (meetEvery_ > 0 && underWay_ == 0) most = std::min(most, met_ + meetEvery_ - 1);
    most = std::min<std::int64_t>(most, std::min(progress.stopsBefore, progress.restsAfter));
    if (gathers_) most = std::min<std::int64_t>(most, furthest().value);
    while (progress.granted < most && !(held_ && progress.granted >= *held_)) {
        const RunControl::Gate gate = control_.tryEnter(rank, Step{progress.granted + 1});
        if (gate == RunControl::Gate::Closed) break;
        if (gate == RunControl::Gate::End) {
            progress.over = true;
            break;
        }
        ++progress.granted;
    }
    const std::int32_t upTo = std::min(progress.granted, progress.stopsBefore - 1);
    const bool news = upTo > progress.sent;
    const bool soon = progress.waitsBefore.has_value() ||
                      progress.sent - progress.reported <= ahead(progress) / 2 + underWay_;
    if (!progress.over && !(news && soon)) return std::nullopt;
    if (news) progress.waitsBefore.reset();
    progress.sent = upTo;
    return Grant{Step{upTo}, progress.over};
}

bool StepGrants::allWait() const {
    return std::all_of(ranks_.begin(), ranks_.end(), [](const Progress& progress) {
        return progress.left || progress.over || progress.waitsBefore.has_value();
    });
}

std::optional<Step> StepGrants::commonBorder() const {
    std::optional<std::int32_t> border;
    for (const Progress& progress : ranks_) {
        if (progress.left) continue;
        if (!progress.waitsBefore || (border && *border != *progress.waitsBefore)) return std::nullopt;
        border = progress.waitsBefore;
    }
    return border ? std::optional(Step{*border}) : std::nullopt;
}

}  // namespace rondo
