#pragma once

#include <vector>

#include "engine/data/batches/batch_plan.h"
#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

// How asynchronous servers and servers with backup workers restart from a checkpoint with nothing in flight.

/// Makes the servers' weights those of all workers, and `stepsDone` the step of all servers.
void pullServerWeights(RankStates& states, std::int64_t stepsDone);

/// Where each asynchronous worker continues: after the last gradient that it contributed. Empty if all
/// workers continue at the checkpoint's step, as in any other algorithm or with another number of workers.
/// `samples`: of an epoch.
std::vector<BatchPlan::Start> ownStarts(const Checkpoint& checkpoint, const RunSpec& spec,
                                        std::int64_t samples);

}  // namespace rondo
