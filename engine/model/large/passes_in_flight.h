#pragma once

#include <algorithm>
#include <cstdint>

#include "engine/model/large/interleaved_order.h"
#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// The forward passes that a stage makes before its first backward pass, in the plan's 1F1B or interleaved
/// schedule (algorithms/pipeline/schedule.h). It never holds the activations of more passes.
inline std::int64_t passesInFlight(const ParallelPlan& plan, std::int64_t stage) {
    if (plan.chunks == 1) return std::min(plan.microBatches, plan.pipeline - stage);
    return InterleavedOrder(plan.pipeline, plan.microBatches, plan.chunks).inFlight(stage);
}

}  // namespace rondo
