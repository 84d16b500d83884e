#pragma once

#include <cstdint>

#include "engine/model/large/parallel_plan.h"
#include "engine/model/rank_memory.h"

namespace rondo {

/// The bytes that the layers of a part keep on one GPU for the backward pass of one micro-batch. For a GPT
/// they follow Korthikanti et al. 2022, table 2.
std::int64_t partActivationBytes(const LargeRun& run, std::int64_t part);

/// The ledger of each GPU of a stage, with the sizes of ParallelPlan. `activations` counts the transformer
/// layers. `buffers` has the loss, the layer that is being recomputed, and what ZeRO holds unsharded. The
/// plan must be valid.
RankMemory memoryOfStage(const LargeRun& run, std::int64_t stage);

/// What each GPU of a stage offloads to its host: the optimiser state and 32-bit gradients.
std::int64_t offloadedBytes(const LargeRun& run, std::int64_t stage);

std::int64_t peakMemory(const LargeRun& run);  ///< of the fullest stage
bool fitsInMemory(const LargeRun& run);

/// The ledger assumes a fused optimiser, and gradients that are views of DDP's buckets. By default, AdamW
/// has a temporary for each parameter, and the buckets are copies. Other recipes keep the ledger's peak.
std::int64_t peakWithPyTorchDefaults(const LargeRun& run, std::int64_t stage, const RankMemory& ledger);

}  // namespace rondo
