#pragma once

#include <vector>

#include "engine/algorithms/pipeline/schedule.h"

namespace rondo {

// The orders of one stage in the schedules whose chunks are placed in a V (ChunkPlacement::vShape). Chunk 0
// is on the way down the stages and chunk 1 on the way back.

/// ZB-V (Qi et al. 2023, section 6), for any number of micro-batches.
std::vector<PipelineOp> zbVOrder(int stages, int microBatches, int stage);

/// DualPipeV (DeepSeek-AI 2024, halved as by Qi et al. 2025). Needs at least 2p micro-batches.
std::vector<PipelineOp> dualPipeVOrder(int stages, int microBatches, int stage);

}  // namespace rondo
