#pragma once

#include <string>

#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

// Which runs can train on a GPU, and which of them `device: auto` sends there.

namespace rondo {

/// Why a run with these settings cannot use a GPU, as a clause; empty if it can.
std::string whyNoGpu(const RunSpec& spec);

/// True if the run can use a GPU, and its passes are large enough to be faster there.
bool gainsFromGpu(const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
