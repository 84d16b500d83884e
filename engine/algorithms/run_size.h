#pragma once

#include <cstdint>
#include <optional>

#include "engine/spec/run_spec.h"

// The size of a training run in terms that all strategies share.

namespace rondo {

/// The number of batches that make up a step: one for each replica, or for each client of a round.
std::int64_t batchesPerStep(const RunSpec& spec);
inline std::int64_t globalBatchOf(const RunSpec& spec) {
    return batchesPerStep(spec) * spec.batch;
}

/// The samples in a step or federated round, on average over an epoch. The settings need not be valid.
double samplesPerStep(const RunSpec& spec, std::optional<std::int64_t> trainSamples);

/// The steps or federated rounds that `stop.steps` and `stop.rounds` allow; empty if neither is set.
std::optional<std::int64_t> stepLimitOf(const RunSpec& spec);

/// The options with which the window starts the strategy at this index of AlgorithmSpec. It keeps `workers`
/// busy: a mesh has as many ranks, and a federated round as many clients.
AlgorithmSpec usualAlgorithm(std::size_t index, std::int64_t workers);

}  // namespace rondo
