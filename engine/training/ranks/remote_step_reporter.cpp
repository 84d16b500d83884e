#include "engine/training/ranks/remote_step_reporter.h"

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

void RemoteStepReporter::endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) {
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

void RemoteStepReporter::leave(TorchWorker&, Step first) {
    gate_.tell(KilledByFault{first});
}

}  // namespace rondo
