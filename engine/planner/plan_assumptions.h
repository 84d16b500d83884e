#pragma once

#include <string>
#include <vector>

#include "engine/planner/planner.h"

namespace rondo {

/// A sentence for each assumption behind a request's estimates that its user may not expect.
std::vector<std::string> assumptionsOf(const PlanRequest& request);

/// If the search compares plans of two frameworks that differ in speed, a sentence that says so.
std::string frameworksText(const PlanRequest& request);

/// The peak memory of a plan in plain PyTorch, which keeps more activations than fused kernels do.
std::int64_t peakWithoutFusedKernels(const PlanRequest& request, ParallelPlan plan);
/// The CPU memory that each machine needs for an offloaded optimiser; otherwise 0.
std::int64_t hostBytes(const PlanRequest& request, const ParallelPlan& plan);
/// What a plan relies on to fit: fused kernels, 16-bit gradients in Megatron-LM, or CPU memory. Empty if it
/// relies on none of them, or does not fit.
std::string memoryCaveats(const PlanRequest& request, const RankedPlan& ranked);

}  // namespace rondo
