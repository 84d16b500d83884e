#pragma once

#include <vector>

#include "engine/planner/calibration.h"

namespace rondo {

/// Adds the published BF16 runs of Megatron-Core and NeMo on H100s: dense models, experts and long context.
void addTunedRuns(std::vector<MeasuredRun>& runs);

}  // namespace rondo
