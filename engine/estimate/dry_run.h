#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/planned_steps.h"
#include "engine/estimate/dry_ranks.h"

namespace rondo {

/// With fair sharing, each message to or from a server changes the rates of all the others on its link.
std::int64_t workPerMessage(const RunSpec& spec);

/// True for an asynchronous run that may stop at an accuracy or a time limit. Its fast workers then make more
/// steps than its slow ones. `seconds` is the time for all workers to finish their steps, if it is known.
bool endsBeforeItsSlowestWorker(const RunSpec& spec, std::optional<double> seconds);

/// Predicts the time of a run where no closed form is exact, as on a cluster with slow workers or links. It
/// simulates a few steps of each kind without tensors (dry_ranks.h) and extrapolates, so its cost doesn't
/// grow with the length of the run. Not for federated runs or serving.
class DryRun {
  public:
    /// The arguments are those of predict(); `model` must outlive the dry run. At most `maxSteps` steps of a
    /// kind are simulated, and fewer on large clusters.
    DryRun(const RunSpec& spec, const ModelPlan& model, std::optional<std::int64_t> trainSamples,
           std::span<const std::int64_t> amounts, std::optional<std::int64_t> steps, std::int64_t maxSteps);

    struct Estimate {
        double seconds = 0;             ///< of the whole run; of `maxSteps` rounds if its length is unknown
        double stepSeconds = 0;         ///< of the first kind of step, in the steady state
        std::vector<double> computing;  ///< seconds of the whole run, by rank
    };
    /// The run on that cluster. `evenShards` ignores the sizes of the workers' own shards. Empty if the run
    /// deadlocks, or if one step has more than about a million messages outside of rings.
    std::optional<Estimate> on(const ClusterSpec& cluster, bool evenShards = false);
    /// Simulates the first `count` steps on the run's cluster, and publishes their spans and messages. Empty
    /// if they deadlock or cost more than `maxCost` messages.
    std::optional<DryTimes> trace(std::int64_t count, EventSink& sink, std::int64_t maxCost) const;
    struct AsynchronousStep {
        double mean = 0;     ///< the time in which the server receives one gradient per worker on average
        double fastest = 0;  ///< a step of the fastest worker
    };
    /// While all workers are busy. It is for the cluster of the latest estimate, or else the run's own.
    std::optional<AsynchronousStep> asynchronousStepSeconds(bool evenShards) const;
    /// The first `count` steps of the run. They refer to this object.
    DrySteps firstSteps(std::int64_t count, bool evenShards) const;
    /// The number of steps that an estimate covers.
    std::int64_t steps() const { return steps_; }

  private:
    /// The estimate for `simulated_`, whose steps must all be alike.
    std::optional<Estimate> extrapolate(bool evenShards);
    /// A period of local SGD may be too long to simulate. A synchronisation costs the difference between a
    /// run that has one after every step and a run that has none.
    std::optional<Estimate> withLocalSteps(std::int64_t period, bool evenShards);
    /// A replica's part of the `index`-th global batch of an epoch, which has `samples` samples.
    std::int64_t slice(int replica, std::int64_t index, std::int64_t samples, bool evenShards) const;
    std::optional<DryTimes> simulate(const StepKind& kind, std::int64_t count, bool evenShards) const;

    RunSpec spec_;
    const ModelPlan& model_;
    const Algorithm algorithm_;
    const Algorithm* simulated_ = &algorithm_;  ///< by the current estimate
    const std::optional<std::int64_t> trainSamples_;
    const std::vector<std::int64_t> amounts_;
    std::optional<Turns> turns_;  ///< of `amounts_`, unless there are too many samples to sort
    const std::int64_t steps_, maxSteps_, replicas_, globalBatch_;
    const std::vector<StepKind> kinds_;
    SliceSizes slices_;                            ///< on the cluster of the latest estimate
    std::optional<std::int64_t> affordableSteps_;  ///< known after the first estimate
};

}  // namespace rondo
