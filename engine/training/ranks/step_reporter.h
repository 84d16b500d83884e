#pragma once

#include <cstdint>
#include <span>

#include "engine/base/clock.h"
#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"
#include "engine/spec/sites.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

class TorchWorker;

/// Receives the progress of a worker: in this process, or by messages to its coordinator. Thread: the
/// worker's compute lane.
class StepReporter {
  public:
    virtual ~StepReporter() = default;
    /// Sum of the losses over its slice of the batch. After each forward pass.
    virtual void addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) = 0;
    /// `payloadBytes`: sent so far, over all steps. May block while the run is evaluated.
    virtual void endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) = 0;
    /// The worker skips the steps from `first` to before `next`.
    virtual void skip(TorchWorker& worker, Step first, Step next) = 0;
    /// The worker takes no part in steps from `first` on.
    virtual void leave(TorchWorker& worker, Step first) = 0;
    /// A fault has struck the worker at the start of a step.
    virtual void faultStruck(TorchWorker& /*worker*/) {}
};

/// A worker as TrainingMonitor sees it, in this process or another.
class MonitoredWorker {
  public:
    virtual ~MonitoredWorker() = default;
    virtual Rank rank() const = 0;
    virtual Picoseconds firstStepBegan() const = 0;
    virtual Picoseconds lastStepEnded() const = 0;
    /// The model with the present weights; null with modelled weights and where the model is in parts.
    virtual const Replica* model() = 0;
    /// The present weights of the whole model.
    virtual std::span<const float> ownWeights() = 0;
    /// Copies this worker's part into the weights of the whole model.
    virtual void putPart(std::span<float> whole) = 0;
    /// Runs `work` and records its time as an evaluation.
    virtual void evaluating(FunctionRef<void()> work) = 0;
};

/// After how many steps a run is evaluated. Ranks in lock-step all wait until the evaluation is over. Others
/// never share a step border, so the run is evaluated as rank 0 passes, and training continues.
class EvaluationSchedule {
  public:
    explicit EvaluationSchedule(const RunSpec& spec)
        : every_(evaluationPeriod(spec)), held_(traitsOf(spec).lockStep() && !traitsOf(spec).skipsSteps()) {}

    /// Steps between two evaluations for which all ranks wait; 0: they never wait.
    std::int64_t meetEvery() const { return held_ ? every_ : 0; }
    bool meetsAfter(std::int64_t stepsDone) const { return held_ && every_ > 0 && stepsDone % every_ == 0; }
    /// Whether rank 0 evaluates the run as it passes. `evaluatedAt`: steps done at the last evaluation; rank
    /// 0 may have skipped steps since.
    bool passesBy(std::int64_t stepsDone, std::int64_t evaluatedAt) const {
        return !held_ && every_ > 0 && stepsDone / every_ > evaluatedAt / every_;
    }

  private:
    std::int64_t every_;
    bool held_;
};

/// True if a coordinator evaluates the weights of its own servers, so that no worker needs to send any.
inline bool evaluatesServerCopy(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.servers > 0 && !spec.weights.modelled &&
           (traits.hasClients() || !traits.lockStep() || traits.skipsSteps());
}

}  // namespace rondo
