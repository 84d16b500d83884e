#pragma once

#include <vector>

#include "engine/planner/calibration.h"

namespace rondo {

/// Adds the published runs without model parallelism in the layers: fine-tuning, small models and long
/// sequences.
void addPyTorchRuns(std::vector<MeasuredRun>& runs);

}  // namespace rondo
