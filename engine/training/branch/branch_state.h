#pragma once

#include <cstdint>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/model/resolved_run.h"
#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

// How a parent's checkpoint becomes the start of a branch.

/// A planned fault that strikes as this one did.
FaultSpec planOf(const FaultHappened& event);
bool isPlanOf(const FaultSpec& fault, const FaultHappened& event);

/// Removes the states and settings of the workers with these ranks. The survivors keep their numbers.
void removeWorkers(Checkpoint& checkpoint, std::vector<std::int64_t> killed);
/// Where workers have samples of their own, other workers continue at the same fraction of their epoch.
DataPlace placeForWorkers(DataPlace place, const RunSpec& before, const RunSpec& now, const Samples& train);

/// Ends the faults that are still in effect but that `next` no longer has.
void endDroppedFaults(Checkpoint& checkpoint, const RunSpec& next);

/// Moves the checkpoint to the clock of a recording, where its last step ended later by `delay`.
void delayClock(Checkpoint& checkpoint, Picoseconds delay);

/// The bottleneck of the steps that a run made after it resumed from `start`.
Bottleneck diagnoseSince(const Checkpoint& start, const ResolvedRun& run,
                         std::span<const std::int64_t> amounts, const Report& report,
                         const Prediction& prediction);

}  // namespace rondo
