#pragma once

#include <boost/json/value.hpp>

#include "engine/settings/rules.h"

namespace rondo {

/// True if the settings have a GPT or Llama, or the large_model strategy, which needs one.
bool involvesLargeModel(const RunSpec& spec);

/// Sets what such a run needs and `given` does not mention: a shape-only model, simulated time and Adam.
void implyLargeModelSettings(RunSpec& spec, boost::json::value given);

/// The rules of such a run. They come first, since the general rules would refuse the same mistakes without
/// the nearest valid values.
void checkLargeModel(const ResolvedRun& run, RuleCheck& check);

}  // namespace rondo
