#include "ui/run/settings/strategies.h"

#include "engine/algorithms/run_size.h"

namespace rondo::ui {

static_assert(static_cast<std::size_t>(Strategy::Serving) == std::variant_size_v<AlgorithmSpec>);

Strategy strategyOf(const RunSpec& spec) {
    return serves(spec) ? Strategy::Serving : static_cast<Strategy>(spec.algorithm.index());
}

AlgorithmSpec algorithmFor(Strategy strategy, const RunSpec& now) {
    const auto index = static_cast<std::size_t>(strategy);
    if (strategy == Strategy::Serving || index == now.algorithm.index()) return now.algorithm;
    RunSpec next;
    next.algorithm = usualAlgorithm(index, now.workers);
    if (strategy == Strategy::LargeModel || strategyOf(now) == Strategy::LargeModel) return next.algorithm;
    if (stagesOf(next) && stagesOf(now)) *stagesOf(next) = *stagesOf(now);
    if (clientsOf(next) && clientsOf(now)) *clientsOf(next) = *clientsOf(now);
    return next.algorithm;
}

RunSpec newExperiment() {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = 4;
    // A multiple of the global batch for 1 to 6, 8, 10, 12, 15 and 16 workers, so no epoch ends in a short
    // step.
    spec.data = DigitsData{.train = 7680};
    // Four pipeline stages share these layers evenly; with one more, FedAvg learns non-IID data much worse.
    spec.model = MlpModel{.hidden = {96, 512, 96, 464}};
    // Adam has state for ZeRO to shard.
    spec.optimizer = AdamOptimizer{.learningRate = 0.002};
    spec.cluster.deviceGflops = 1;  // compute and transfers both show on the timeline
    spec.stop.steps = 240;          // four epochs, which an asynchronous server needs
    spec.evaluateEvery = 20;
    return spec;
}

}  // namespace rondo::ui
