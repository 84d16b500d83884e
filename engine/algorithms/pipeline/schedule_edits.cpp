#include "engine/algorithms/pipeline/schedule_edits.h"

#include <algorithm>
#include <utility>

#include "engine/algorithms/pipeline/stage_plan.h"

namespace rondo {

namespace {

bool isWeightGradient(const PipelineOp& op) {
    return op.pass == Pass::BackwardWeight;
}

void dropStaleSplitPoints(const RunSpec& before, RunSpec& next) {
    const auto partsIn = [](const RunSpec& spec) {
        return meshOf(spec).pipeline * chunksOf(*stagesOf(spec));
    };
    StagesSpec& stages = *stagesOf(next);
    if (stages.cut != CutBy::Hand || partsIn(before) == partsIn(next)) return;
    stages.cut = CutBy::Time;
    stages.cutAt.clear();
}

}  // namespace

PipelineSchedule withMovedPass(PipelineSchedule schedule, int stage, std::size_t from, std::size_t to) {
    if (from == to) return schedule;
    std::vector<PipelineOp>& ops = schedule.stages.at(static_cast<std::size_t>(stage));
    PipelineOp moved = ops.at(from);
    moved.overlapsNext = false;
    if (from > 0) ops[from - 1].overlapsNext = false;
    ops.erase(ops.begin() + static_cast<std::ptrdiff_t>(from));
    if (to > 0) ops.at(to - 1).overlapsNext = false;
    ops.insert(ops.begin() + static_cast<std::ptrdiff_t>(to), moved);
    return schedule;
}

bool hasSplitBackward(const PipelineSchedule& schedule) {
    return std::ranges::any_of(schedule.stages,
                               [](const auto& ops) { return std::ranges::any_of(ops, isWeightGradient); });
}

PipelineSchedule withSplitBackward(PipelineSchedule schedule, bool split) {
    for (std::vector<PipelineOp>& ops : schedule.stages)
        for (PipelineOp op : std::exchange(ops, {})) {
            const bool splits = split && op.pass == Pass::Backward;
            if (splits) op.pass = Pass::BackwardInput;
            if (!split && op.pass == Pass::BackwardInput) op.pass = Pass::Backward;
            if (split || !isWeightGradient(op)) ops.push_back(op);
            if (splits) ops.push_back({Pass::BackwardWeight, op.microBatch, op.chunk});
        }
    return schedule;
}

std::optional<ScheduleChoice> namedScheduleOf(const PipelineSchedule& schedule) {
    using enum ScheduleChoice;
    for (const ScheduleChoice choice : {GPipe, OneFOneB, Vanilla, Interleaved, ZbH1, ZbH2, ZbV, DualPipeV}) {
        const auto named = makeSchedule(static_cast<ScheduleKind>(choice), schedule.stageCount(),
                                        schedule.microBatches, schedule.chunks);
        if (named && named->stages == schedule.stages && named->placement == schedule.placement)
            return choice;
    }
    return std::nullopt;
}

std::string orderText(const PipelineSchedule& schedule) {
    std::string text = toText(schedule);
    text.pop_back();
    std::ranges::replace(text, '\n', '/');
    return text;
}

RunSpec withOrder(const RunSpec& spec, const PipelineSchedule& schedule) {
    RunSpec next = spec;
    StagesSpec& stages = *stagesOf(next);
    stages.schedule = ScheduleChoice::Hand;
    stages.order = orderText(schedule);
    stages.microBatches = schedule.microBatches;
    stages.chunks = 1;  // an order implies its own
    next.batch = (spec.batch + stages.microBatches - 1) / stages.microBatches * stages.microBatches;
    next.workers = spec.workers / meshOf(spec).pipeline * schedule.stageCount();
    if (auto* hybrid = std::get_if<HybridAlgorithm>(&next.algorithm))
        hybrid->pipeline = schedule.stageCount();
    dropStaleSplitPoints(spec, next);
    return next;
}

RunSpec withSchedule(const RunSpec& spec, ScheduleChoice choice) {
    RunSpec next = spec;
    StagesSpec& stages = *stagesOf(next);
    stages.chunks = choice == ScheduleChoice::Interleaved ? std::max(2, chunksOf(stages)) : 1;
    stages.schedule = choice;
    stages.order.clear();
    dropStaleSplitPoints(spec, next);
    return next;
}

}  // namespace rondo
