#pragma once

#include <optional>
#include <string>

#include "engine/model/model_plan.h"
#include "engine/serving/serving_figures.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// Queueing theory for Poisson arrivals at rate λ and c replicas with a deterministic service time D per batch
// (M/D/c). The load is ρ = λ · D / (c · batch); the queue grows without bound if ρ ≥ 1.

/// Mean waiting time in an M/D/1 queue, ρD / (2(1 − ρ)): the Pollaczek–Khinchine formula for a fixed service
/// time. It holds for one replica, and for several if each request picks one at random.
double waitForOne(double load, double service);

/// Mean wait in a queue that c replicas share (M/D/c), exact: Crommelin's sum over i = 1, 2, … of
/// D · (P(Nᵢ ≥ ic) − P(Nᵢ > ic) / ρ), where Nᵢ is Poisson with mean icρ. None above a load of 0.95, where
/// the sum gets long.
std::optional<double> waitForMany(double load, double service, int replicas);

/// Bounds of the same for any load. At least: a single replica that is c times as fast never has more work
/// left (Brumelle 1971), D/2 · (1 / c(1 − ρ) − 1). At most: requests that go to the replicas in turn wait
/// longer, and Kingman's bound for them is D / 2cρ(1 − ρ).
struct WaitBounds {
    double atLeast = 0, atMost = 0;
};
WaitBounds boundsForMany(double load, double service, int replicas);

/// Mean wait for one replica that takes all that wait as its next batch, however many: those that come while
/// it computes wait D/2 on average, the first after a pause doesn't: (λD²/2) / (λD + e^−λD). D includes the
/// messages where a batch leaves only once the last answers are there. A limit of the batch can only add to
/// the wait.
double waitForBatches(double perSecond, double service);

/// Theory's figures for a run; waits and latencies only where there is a formula for them: no bursts, no
/// replicas that come and go, no messages that take longer than the passes, and a known cluster (run_on
/// virtual).
///   pipelines   wait as for one replica with the time of the slowest stage: behind equal or faster stages
///               nothing waits again. Their latency has the time of all stages and messages
struct ServingTheory {
    ServingFigures figures;
    std::optional<double> load;           ///< of all replicas together, over a long time
    std::optional<double> mostPerSecond;  ///< that they can answer
    std::optional<double> seconds;        ///< of the whole run
    /// What to know before the run: that the queue will grow until it ends. Empty: nothing.
    std::string overload;
};
ServingTheory predictServing(const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
