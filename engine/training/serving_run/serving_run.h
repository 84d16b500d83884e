#pragma once

#include <functional>
#include <memory>

#include "engine/serving/replicas.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo {

/// Creates a run's replicas. An exception ends the run as failed.
using ReplicasFactory = std::function<std::unique_ptr<Replicas>(const ServingInputs&)>;

/// Runs inference serving from start to end, with the same events, errors and report as runTraining. A step
/// is one batch, and the result's `weights` are those of the served model.
///
/// `makeRemote` creates replicas in other processes. If it is empty, they are simulated or run on threads.
TrainingResult runServing(const RunSpec& spec, RunControl& control, EventSink& sink,
                          const TrainingOptions& options = {}, const ReplicasFactory& makeRemote = {});

}  // namespace rondo
