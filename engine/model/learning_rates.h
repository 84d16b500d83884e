#pragma once

#include <cstdint>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The learning rate at each step of a run. Everything that needs the rate asks this class.
///
/// With the step s counted from 0, and W warm-up steps, the configured rate is multiplied by
///
///     s < W      (s + 1) / W                                 LinearLR(1 / W, total_iters = W − 1)
///     step       γ^⌊(s − W) / D⌋                             StepLR(D, γ)
///     cosine     f + (1 − f)(1 + cos(π(s − W)/(T − W))) / 2  CosineAnnealingLR(T − W); f from step T on
///
/// as in PyTorch's SequentialLR with its milestone at W. A step is one of the report's `steps`: a round in a
/// federated run, a batch in a pipeline, and the fastest worker's step on an asynchronous server. The rate
/// has no state, so checkpoints save nothing for it.
class LearningRates {
  public:
    /// A cosine without `decay_steps` ends at `plannedSteps`, which is 0 if the run's length is unknown.
    LearningRates(const RunSpec& spec, std::int64_t plannedSteps);

    /// The factor on the configured rate, as Optimizer::update takes it.
    double factor(std::int64_t step) const;
    double at(std::int64_t step) const { return configured_ * factor(step); }

  private:
    RateScheduleSpec schedule_;
    double configured_;
    std::int64_t decaySteps_;
};

/// `optimizer.learning_rate`, whatever the kind of optimiser.
double configuredRate(const RunSpec& spec);
/// True if the run trains with a warm-up or a decay.
bool hasRateSchedule(const RunSpec& spec);
/// True if the rates depend on the length of the run: a cosine without `decay_steps`.
bool annealsUntilEnd(const RunSpec& spec);

}  // namespace rondo
