#pragma once

#include <optional>

#include "engine/results/report.h"

// A ring of N workers sends 2N(N−1) messages in a step. If time cannot change the weights, a search that only
// asks what is learnt need not simulate them.

namespace rondo {

/// Up to this many workers the network costs little, and skipping it would only change the rounding.
inline constexpr std::int64_t kMaxWorkersWithNetwork = 8;

/// Cheaper settings that compute the same weights, apart from the order of their sums. Where the workers only
/// divide a global batch, that is one worker with the whole batch. Empty if there are none.
std::optional<RunSpec> withoutNetwork(const RunSpec& spec);

/// Makes the report of withoutNetwork(spec) stand for `spec`, with the times of its prediction and without
/// any traffic.
void standInFor(const RunSpec& spec, const Prediction& prediction, Report& report);

}  // namespace rondo
