#pragma once

#include <optional>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The utilisation from which a resource of a serving run can be saturated.
inline constexpr double kSaturatedUtilisation = 0.9;

/// True if a worker that is busy for this fraction of the time cannot serve many more requests. Where a
/// larger batch takes less time per request, its batches must also be nearly full. That is so on real
/// machines and with a fixed time per batch, whereas simulated FLOPs take the same time for every request.
inline bool isSaturated(const RunSpec& spec, double busy, std::optional<double> meanBatch) {
    const bool batchingPays = spec.runOn != RunOn::Virtual || spec.cluster.times.isConstantForward();
    const double full = kSaturatedUtilisation * static_cast<double>(spec.batching.maxBatch);
    return busy >= kSaturatedUtilisation && (!batchingPays || meanBatch.value_or(1) >= full);
}

}  // namespace rondo
