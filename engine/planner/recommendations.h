#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/planner/planner.h"

namespace rondo {

/// The plan that best meets one goal.
struct Recommendation {
    std::string goal, title;     ///< "headroom" and "Most headroom"
    std::size_t plan = 0;        ///< its index in PlanList::plans
    std::string method, reason;  ///< a sentence each: what to do, and why it wins
};
/// The fastest plan and the simplest, which may be the same, and the one with the most headroom if it has
/// clearly more. The simplest has no model parallelism if any such plan fits. One GPU gets one plan. Empty if
/// none fits.
std::vector<Recommendation> recommendPlans(const PlanList& list);

/// What it takes to train on the request's tokens, without failures and checkpoints.
struct TrainingBudget {
    double days = 0, gpuHours = 0;
    std::optional<double> cost;  ///< in the currency of the price
};
/// Empty if the request has no token budget.
std::optional<TrainingBudget> budgetOf(const PlanRequest& request, const PlanEstimate& estimate);
/// "15 s per step · 53% MFU · 68.4 GB"
std::string speedText(const PlanEstimate& estimate);
/// "41.4 days · 254,580 GPU-hours · cost 509,160"
std::string budgetText(const TrainingBudget& budget);

}  // namespace rondo
