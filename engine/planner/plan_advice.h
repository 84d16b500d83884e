#pragma once

#include <string>

#include "engine/planner/planner.h"

namespace rondo {

/// The fewest GPUs, from `min` on and in multiples of `multipleOf`, on which some plan fits with the
/// request's global batch; 0 if there is no such number. It ignores the request's fixed choices from t to
/// recomputation.
std::int64_t fewestDevicesThatFit(const PlanRequest& request, std::int64_t min = 1,
                                  std::int64_t multipleOf = 1);

/// If no plan fits: how far the nearest one is from fitting, and what would help. Otherwise empty.
std::string adviceIfNothingFits(const PlanRequest& request, const PlanList& list);

/// The search uses hybrid sharding only on request. This says if it would be clearly faster, and is empty
/// otherwise.
std::string hybridShardingHint(const PlanRequest& request, const PlanList& list);

}  // namespace rondo
