#pragma once

#include <vector>

#include "engine/algorithms/pipeline/schedule.h"

namespace rondo {

// The orders of one stage in the schedules whose chunks are placed in a V (ChunkPlacement::vShape). Chunk 0
// is on the way down the stages and chunk 1 on the way back.

/// ZB-V (Qi et al. 2023, section 6), for any number of micro-batches.
std::vector<PipelineOp> zbVOrder(int stages, int microBatches, int stage);

/// DualPipeV (Sea AI Lab 2025), which is half of DeepSeek's DualPipe. Needs at least 2p micro-batches.
std::vector<PipelineOp> dualPipeVOrder(int stages, int microBatches, int stage);

}  // namespace rondo
