#pragma once

#include <optional>

#include "engine/results/step_meters.h"
#include "engine/training/messages/rank_gate.h"
#include "engine/training/ranks/step_reporter.h"

namespace rondo {

/// Reports each step of a worker to its coordinator, one message a step, and waits for evaluations.
class RemoteStepReporter final : public StepReporter, public StageObserver {
  public:
    /// `first`: the step the world begins with.
    RemoteStepReporter(const RunSpec& spec, RankGate& gate, Step first);
    void addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) override;
    void endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) override;
    void skip(TorchWorker& worker, Step first, Step next) override;
    void leave(TorchWorker& worker, Step first) override;
    void faultStruck(TorchWorker& worker) override;
    void add(std::int64_t step, const StageShare& stage) override;

    /// This worker's weights, if the coordinator needs them for the weights of the run; else none.
    std::vector<float> weightsFor(TorchWorker& worker) const;

  private:
    void reportFigures(TorchWorker& worker);

    const RunSpec& spec_;
    RankGate& gate_;
    const EvaluationSchedule times_;
    std::int64_t evaluatedAt_;  ///< steps done, where evaluations don't stop the ranks
    double lossSum_ = 0;
    std::int64_t samples_ = 0;
    std::optional<StageShare> share_;
    Nanoseconds figuresDue_{0};  ///< on the real clock
};

}  // namespace rondo
