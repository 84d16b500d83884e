#pragma once

#include <string>
#include <vector>

#include "app/command_line/plan_options.h"
#include "engine/planner/planner.h"

namespace rondo::cli {

/// What `rondo-cli plan` was asked, and its answer.
struct PlannedTraining {
    PlanRequest request;
    std::vector<std::string> notes;  ///< about values that were guessed
    PlanList list;
};

/// Throws BadInput with problems that name the options.
PlannedTraining planFromOptions(const PlanOptions& options);

}  // namespace rondo::cli
