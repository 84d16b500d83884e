#pragma once

#include "engine/spec/run_spec.h"

namespace rondo {

/// True if all traffic goes round one ring of all ranks, one collective at a time, over equal links.
bool hasUniformRing(const RunSpec& spec);

/// A ring has 2N(N−1) messages. Above 64 ranks, a shape-only simulation computes a uniform ring even for a
/// window or a recording, which get only the messages to this many ranks.
inline constexpr int kRanksWithMessages = 16;
bool limitsMessages(const RunSpec& spec);

}  // namespace rondo
