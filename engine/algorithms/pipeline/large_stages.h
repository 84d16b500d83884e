#pragma once

#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// The layers of each part of a large model, numbered as in its ModelPlan: the embedding is layer 0.
std::vector<LayerRange> partsOfLargeRun(const LargeRun& run);

/// Each pass with its transfers, which block the stage, so that messages take no further time.
StageTimes stageTimesOfLargeRun(const LargeRun& run);

}  // namespace rondo
