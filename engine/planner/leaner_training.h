#pragma once

#include <string>
#include <vector>

#include "engine/planner/planner.h"

namespace rondo {

inline constexpr std::int64_t kUsualLoraRank = 16;

/// A changed request that fits on the same GPUs.
struct LeanerTraining {
    PlanRequest request;
    std::string method;  ///< "QLoRA", "8-bit Adam"
    std::string text;    ///< a sentence with the memory that it needs
};

/// What to do if no plan of the request fits, least drastic first. At most one of them still trains the same
/// parameters in the same precision. Those that need shorter sequences come last. If no offer to
/// fine-tune has headroom, one that has is added.
std::vector<LeanerTraining> leanerTrainingThatFits(const PlanRequest& request);

/// A sentence with a change that has headroom, if every plan that fits is tight; otherwise empty.
std::string adviceIfAllAreTight(const PlanRequest& request, const PlanList& list);

}  // namespace rondo
