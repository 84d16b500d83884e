#pragma once

#include <algorithm>
#include <cstdint>

#include "engine/scale/parallel_plan.h"

namespace rondo {

/// The forward passes that a stage makes before its first backward pass, in the plan's 1F1B or interleaved
/// schedule (algorithms/pipeline/schedule.h). It never holds the activations of more passes.
inline std::int64_t passesInFlight(const ParallelPlan& plan, std::int64_t stage) {
    const std::int64_t all = plan.microBatches * plan.chunks, later = plan.pipeline - stage - 1;
    if (plan.chunks == 1) return std::min(all, later + 1);
    if (plan.microBatches == plan.pipeline) return all;
    return std::min(all, 2 * later + (plan.chunks - 1) * plan.pipeline + 1);
}

}  // namespace rondo
