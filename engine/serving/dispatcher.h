#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/serving/replicas.h"
#include "engine/serving/serving_figures.h"

namespace rondo {

/// What became of the requests, also of a run that ended early.
struct ServingOutcome {
    ServingFigures figures;
    std::int64_t batches = 0;     ///< that were answered
    std::optional<double> right;  ///< share of right answers; none where weights are modelled
    Picoseconds ended{0};         ///< the last answer was there
    /// Finished: every request was answered. Stopped: by the user, or since too many waited. Failed: no
    /// worker was left.
    RunState state = RunState::Finished;
    std::string problem;  ///< why it ended early, in words; empty: the user stopped it
    std::vector<FaultHappened> faults;
};

/// Hands requests to replicas: keeps the queues, makes batches, starts and ends replicas with the load, and
/// asks again what a vanished machine had. The same on every kind of replicas.
///
/// A request waits in the shared queue or in that of its replica. A batch leaves as soon as its replica is
/// idle and the batch is full, or its first request has waited for `longest_wait_ms`. A full batch may also
/// leave while the replica computes the one before; a partial one never does, since others may still join it.
///
/// Elastic replicas start with the queue. Only as many get requests as keep it short, so that the others are
/// idle and end.
///
/// Publishes ServingMeasured some hundred times in a run, and FaultHappened. Memory and time grow with the
/// requests.
///
/// Thread: the caller's.
///
/// `arrivals`: of each request, ascending, in run time.
ServingOutcome dispatch(const ServingInputs& run, FaultPlan& faults, std::vector<Picoseconds> arrivals,
                        Replicas& replicas);

}  // namespace rondo
