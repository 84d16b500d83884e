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
/// For a plan that fits with fused kernels, a sentence that says whether it also fits without them. Empty for
/// any other plan.
std::string fusedKernelsText(const PlanRequest& request, const RankedPlan& ranked);

}  // namespace rondo
