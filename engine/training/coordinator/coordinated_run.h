#pragma once

#include "engine/training/coordinator/training_run.h"
#include "engine/training/coordinator/worker_pool.h"

namespace rondo {

/// Runs training with the members of a pool as ranks: gives each its rank, allows steps, records progress,
/// evaluates, and makes the same report as runTraining.
///
/// When a member is lost, the others continue from the last step that one of them has finished, as a new
/// world of fewer ranks. A member that joins during a run becomes a rank of the next world, which begins at a
/// step border that all ranks share. Averages use the new number of workers, and no sample is used twice in
/// an epoch. A model in parts needs all its ranks: that run goes back to its latest checkpoint when another
/// member takes over, and fails without a checkpoint or such a member. A run that loses all workers waits for
/// WorkerPool::returnTimeout(), and writes its checkpoint if none comes.
///
/// Checkpoints have the same format as those of runTraining: either function continues runs of the other.
///
/// Thread: the caller's. Any thread may post to `inbox`.
TrainingResult coordinateTraining(const RunSpec& spec, RunControl& control, EventSink& sink, WorkerPool& pool,
                                  WorkerInbox& inbox, const TrainingOptions& options = {});

}  // namespace rondo
