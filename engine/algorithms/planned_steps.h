#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "engine/base/functions.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The number of steps after which the settings end a run, unless it ends earlier; empty if they don't say.
/// `samples`: for training, empty if unknown. `stepsUntil(epochs)`: the steps in so many epochs, empty if
/// unknown.
std::optional<std::int64_t> plannedSteps(
    const RunSpec& spec, std::optional<std::int64_t> samples,
    FunctionRef<std::optional<std::int64_t>(std::int64_t epochs)> stepsUntil);

/// Steps of a run that send the same bytes. Kinds differ by the smaller last batch of an epoch, and by layers
/// that are frozen during the run.
struct StepKind {
    std::int64_t steps = 0;
    std::int64_t samples = 0;         ///< in the global batch
    std::int64_t first = 0, end = 0;  ///< the range of steps in which the same layers are frozen
};
/// The kinds among the first `steps` steps; the first kind is that of step 0. Not for federated runs.
std::vector<StepKind> stepKinds(const RunSpec& spec, std::optional<std::int64_t> trainSamples,
                                std::int64_t steps);

/// A replica's number of samples in a global batch of the given size.
using SliceSizes = std::function<std::int64_t(int replica, std::int64_t globalSamples)>;
/// The slices if all replicas share the data. They are equal (BatchPlan), unless a simulated run divides the
/// batch by speed (BatchShares). Measured speeds cannot be planned.
SliceSizes plannedSlices(const RunSpec& spec);

/// The epoch of a step: counted by batches, or in a federated run by the samples that clients have processed.
std::int64_t epochOf(const RunSpec& spec, const BatchPlan& batches, Step step);

}  // namespace rondo
