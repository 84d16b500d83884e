#pragma once

#include <span>

#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// The seconds of one micro-batch's passes through a part of the model, including their messages.
struct PartSeconds {
    double forward = 0, backward = 0;
    double both() const { return forward + backward; }
};

/// The time from the first forward pass of a step to the end of its last backward pass, on the first stage.
/// The cost does not grow with the number of micro-batches.
double pipelineSeconds(const ParallelPlan& plan, std::span<const PartSeconds> parts);
/// The most passes that pipelineSeconds() simulates for this plan, which determines its cost.
std::int64_t maxPlayedPasses(const ParallelPlan& plan);

}  // namespace rondo
