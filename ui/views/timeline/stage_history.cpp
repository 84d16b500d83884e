#include "ui/views/timeline/stage_history.h"

#include <algorithm>

#include "engine/algorithms/representative.h"
#include "ui/run/store/step_history.h"

namespace rondo::ui {

namespace {

PassTimes timesFrom(const PassMeans& means) {
    PassTimes times;
    times.forward = means.forward > 0 ? means.forward : means.recompute;
    times.message = 0;
    if (means.backwardInput > 0 || means.backwardWeight > 0) {
        times.backwardInput = means.backwardInput;
        times.backwardWeight = means.backwardWeight;
    } else {
        // The schedule has both gradients in one pass, so their shares don't matter.
        times.backwardInput = means.backward;
        times.backwardWeight = 0;
    }
    return times;
}

}  // namespace

void StageHistory::reset() {
    plan_.reset();
    modelled_.reset();
    ideal_.reset();
    ranks_.clear();
    playedAt_ = 0;
    playedOver_ = false;
    const RunSpec& spec = store_.spec();
    if (!store_.hasRun() || !stagesOf(spec)) return;
    // Combined spans do not say which micro-batches a stage holds.
    if (const auto large = largeRunOf(spec); large && passesPerSpan(large->plan) > 1) return;
    try {
        const ModelPlan& model = store_.resolved().model();
        plan_ = planStages(spec, model);
        modelled_ = stageTimes(spec, model, *plan_);
    } catch (const BadInput&) {
        plan_.reset();  // invalid settings: the run reports this itself
        return;
    }
    ranks_.resize(static_cast<std::size_t>(spec.workers));
    for (int rank = 0; rank < static_cast<int>(ranks_.size()); ++rank)
        ranks_[static_cast<std::size_t>(rank)].memory =
            StageMemory(StageMemory::Rules::of(*plan_, stageOf(rank)));
    follow();
}

bool StageHistory::isStage(int rank) const {
    return any() && rank >= 0 && rank < static_cast<int>(ranks_.size());
}

int StageHistory::stageOf(int rank) const {
    return placeOf(plan_->mesh, Rank{rank}).stage;
}

bool StageHistory::idealIsMeasured() const {
    // The cost model of a pass doesn't include the sums that tensor ranks compute within it.
    return !store_.virtualTime() || plan_->mesh.tensor > 1;
}

void StageHistory::follow() {
    if (!any()) return;
    for (const SpanLane& lane : store_.lanes()) {
        if (lane.lane() != Lane::Compute || !isStage(lane.rank())) continue;
        OfRank& rank = ranks_[static_cast<std::size_t>(lane.rank())];
        rank.ledger.follow(lane);
        rank.memory.follow(lane);
    }
    playIdeal();
}

StageTimes StageHistory::measuredTimes() const {
    StageTimes times = *modelled_;
    for (std::size_t i = 0; i < times.parts.size(); ++i) {
        const int part = static_cast<int>(i), stage = plan_->stageOf(part);
        const Rank rank = rankOf(plan_->mesh, {0, stage, 0});
        const StageStatistics& ledger = statisticsOf(rank.value);
        const double message = store_.virtualTime() ? times.parts[i].message : 0;
        times.parts[i] = timesFrom(ledger.means(plan_->chunkOf(part)));
        times.parts[i].message = message;
        times.updates[static_cast<std::size_t>(stage)] = ledger.meanUpdate();
    }
    return times;
}

void StageHistory::playIdeal() {
    if (traitsOf(store_.spec()).represented) return;  // such a run is itself the cost model's schedule
    const std::int64_t planned = store_.started()->plannedSteps;
    const auto steps = planned > 0 ? std::optional(planned) : std::nullopt;
    if (!idealIsMeasured()) {
        if (playedAt_ > 0) return;
        playedAt_ = 1;
        ideal_ = IdealSchedule::of(*plan_, *modelled_, steps);
        return;
    }
    // Means settle with time: compute the schedule again when there are many more steps, and at the end.
    const std::size_t known = store_.steps().size();
    const bool last = store_.over() && !playedOver_;
    if (known == 0 || (known < playedAt_ + playedAt_ / 4 + 1 && !last)) return;
    playedAt_ = known;
    playedOver_ = store_.over();
    ideal_ = IdealSchedule::of(*plan_, measuredTimes(), steps);
}

std::vector<StageStep> StageHistory::pipelineOf(int rank, int step) const {
    std::vector<StageStep> steps;
    MeshPlace place = placeOf(plan_->mesh, Rank{rank});
    for (place.stage = 0; place.stage < plan_->mesh.pipeline; ++place.stage)
        if (const StageStep* own = statisticsOf(rankOf(plan_->mesh, place).value).step(step))
            steps.push_back(*own);
    return steps;
}

std::optional<std::int64_t> StageHistory::beginOf(int step, int rank) const {
    std::optional<std::int64_t> begin;
    for (const StageStep& stage : pipelineOf(rank, step))
        if (!begin || stage.begin < *begin) begin = stage.begin;
    return begin;
}

std::pair<std::int64_t, std::int64_t> StageHistory::timeFor(const StageStep& step, int rank) const {
    const std::vector<StageStep> pipeline = pipelineOf(rank, step.step);
    const auto own = std::find_if(pipeline.begin(), pipeline.end(), [&](const StageStep& stage) {
        return stage.begin == step.begin && stage.end == step.end;
    });
    return timesFor(pipeline, !plan_->streams())[static_cast<std::size_t>(own - pipeline.begin())];
}

}  // namespace rondo::ui
