#include "engine/algorithms/pipeline/schedule_check.h"

#include <map>
#include <tuple>

namespace rondo {

namespace {

std::optional<ScheduleFlaw> incompleteStage(const PipelineSchedule& schedule, int stage,
                                            const ScheduleNotation& notation) {
    const std::vector<PipelineOp>& ops = schedule.stages[static_cast<std::size_t>(stage)];
    std::map<std::tuple<Pass, int, int>, std::size_t> indices;
    for (std::size_t i = 0; i < ops.size(); ++i)
        if (!indices.try_emplace({ops[i].pass, ops[i].microBatch, ops[i].chunk}, i).second)
            return ScheduleFlaw{stage, i,
                                notation.name(ops[i], stage) + " appears twice; list each operation once"};
    for (int chunk = 0; chunk < schedule.chunks; ++chunk)
        for (int i = 0; i < schedule.microBatches; ++i) {
            const auto name = [&](Pass pass) { return notation.name({pass, i, chunk}, stage); };
            const auto missing = [&](Pass pass) {
                return ScheduleFlaw{stage, {}, name(pass) + " is missing"};
            };
            const auto has = [&](Pass pass) { return indices.contains({pass, i, chunk}); };
            if (!has(Pass::Forward)) return missing(Pass::Forward);
            const bool split = has(Pass::BackwardInput) || has(Pass::BackwardWeight);
            if (has(Pass::Backward) && split)
                return ScheduleFlaw{stage, indices.at({Pass::Backward, i, chunk}),
                                    name(Pass::Backward) + " is the full backward pass; use either " +
                                        notation.backwardPasses + " operations, not both"};
            if (has(Pass::Backward)) continue;
            if (!split) return missing(Pass::Backward);
            if (!has(Pass::BackwardInput)) return missing(Pass::BackwardInput);
            if (!has(Pass::BackwardWeight)) return missing(Pass::BackwardWeight);
        }
    return std::nullopt;
}

}  // namespace

ScheduleNotation ownNotation(const PipelineSchedule& schedule) {
    return {[chunks = schedule.chunks](const PipelineOp& op, int) { return nameOf(op, chunks); }};
}

std::optional<ScheduleFlaw> findIncomplete(const PipelineSchedule& schedule,
                                           const ScheduleNotation& notation) {
    for (int stage = 0; stage < schedule.stageCount(); ++stage)
        if (auto flaw = incompleteStage(schedule, stage, notation)) return flaw;
    return std::nullopt;
}

// findDeadlock() is in play_schedule.cpp, with the simulation that it runs.

}  // namespace rondo
