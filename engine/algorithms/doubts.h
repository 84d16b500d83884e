#pragma once

#include "engine/config/run_spec.h"
#include "engine/core/result.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// What speaks against settings that are allowed, and the setting to look at: requests that come faster than
/// they can be answered, more lies than the defence withstands, an attack or another setting that has
/// no effect. The form, the command `predict` and the start of a run say it.
Problems doubtsAbout(const RunSpec& spec, const ModelPlan& model);
/// The same with the shape of the data that the settings promise.
Problems doubtsAbout(const RunSpec& spec);

}  // namespace rondo
