#include "engine/training/ranks/remote_step_reporter.h"

#include <algorithm>

#include "engine/training/ranks/torch_worker.h"

namespace rondo {

RemoteStepReporter::RemoteStepReporter(const RunSpec& spec, RankGate& gate, Step first)
    : spec_(spec), gate_(gate), times_(spec), evaluatedAt_(first.value) {}

void RemoteStepReporter::addLoss(Rank, Step, double lossSum, std::int64_t samples) {
    lossSum_ = lossSum;
    samples_ = samples;
}

void RemoteStepReporter::add(std::int64_t, const StageShare& stage) {
    share_ = stage;
}

std::vector<float> RemoteStepReporter::weightsFor(TorchWorker& worker) const {
    return spec_.weights.modelled ? std::vector<float>() : worker.copyOfWeights();
}

void RemoteStepReporter::reportFigures(TorchWorker& worker) {
    // Limits what a large class sends to its host.
    const Nanoseconds interval = std::chrono::milliseconds(20) * std::max<std::int64_t>(1, spec_.workers / 8);
    gate_.tellBeforeWaiting(FiguresSoFar{worker.figures()});
    if (steadyNow() < figuresDue_) return;
    figuresDue_ = steadyNow() + interval;
    gate_.tellPostponed();
}

void RemoteStepReporter::faultStruck(TorchWorker& worker) {
    figuresDue_ = {};
    reportFigures(worker);
}

void RemoteStepReporter::endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) {
    reportFigures(worker);
    gate_.tell(StepEnded{step, lossSum_, samples_, payloadBytes, nanosecondsOf(worker.firstStepBegan()),
                         nanosecondsOf(worker.lastStepEnded()), std::exchange(share_, {}),
                         worker.takeCoreWait()});
    const std::int64_t done = std::int64_t{step.value} + 1;
    if (times_.meetsAfter(done)) return gate_.meet({done, weightsFor(worker)});
    if (worker.rank().value != 0 || !times_.passesBy(done, evaluatedAt_)) return;
    evaluatedAt_ = done;
    gate_.tell(ReadyForEvaluation{done, weightsFor(worker)});
}

void RemoteStepReporter::skip(TorchWorker&, Step first, Step next) {
    gate_.tell(StepsSkipped{first, next});
}

void RemoteStepReporter::leave(TorchWorker&, Step) {
    throw std::logic_error("a kill has reached a worker, but only its host carries one out");
}

}  // namespace rondo
