#pragma once

#include <vector>

#include "engine/planner/planner.h"

namespace rondo {

struct PlanCandidates {
    std::vector<ParallelPlan> plans;
    std::vector<RejectedChoice> rejected;
};

/// The valid tensor-parallel degrees that the search tries on some number of GPUs, in ascending order.
std::vector<std::int64_t> searchedTensorRanks(const PlanRequest& request);
/// The context-parallel degrees that the search tries, in ascending order from 1.
std::vector<std::int64_t> searchedContextRanks(const LanguageModel& model);

/// Enumerates the valid plans of a request whose values are within their limits. Unless the user fixes them,
/// it leaves out micro-batches of more than 32 sequences, more than 8 chunks, chunks of unequal size,
/// interleaving unless p divides m, and choices that are equivalent to another one. Tensor ranks
/// that share a key-value head stay within a machine. With quantisation, an 8-bit optimiser or offloading, it
/// tries no model parallelism. It tries context
/// parallelism only for sequences of more than 8,192 tokens, and of the expert-parallel degrees whose weights
/// alone exceed the memory only the largest. If there is no plan, the problem is that of the choice that came
/// furthest.
Result<PlanCandidates> searchPlans(const PlanRequest& request, const PlanFieldNames& names);
/// Looks only at memory, which is much faster than ranking the plans.
std::optional<ParallelPlan> anyFittingPlan(const PlanRequest& request);

}  // namespace rondo
