#include "engine/algorithms/run_size.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

std::int64_t batchesPerStep(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.hasClients()) return std::max<std::int64_t>(1, chosenPerRound(*clientsOf(spec)));
    return traits.represented.value_or(traits.mesh).data;
}

double samplesPerStep(const RunSpec& spec, std::optional<std::int64_t> trainSamples) {
    const auto batch = static_cast<double>(globalBatchOf(spec));
    if (!trainSamples || *trainSamples <= 0) return batch;
    const auto all = static_cast<double>(*trainSamples);
    if (clientsOf(spec)) return std::max(1.0, all * epochsPerRound(spec, *trainSamples));
    return all / std::ceil(all / batch);
}

std::optional<std::int64_t> stepLimitOf(const RunSpec& spec) {
    if (!spec.stop.rounds) return spec.stop.steps;
    const std::int64_t steps = std::min(*spec.stop.rounds * traitsOf(spec).stepsPerRound, RunLimits::steps);
    return std::min(steps, spec.stop.steps.value_or(steps));
}

AlgorithmSpec usualAlgorithm(std::size_t index, std::int64_t workers) {
    constexpr std::int64_t kMicroBatches = 8, kClientsPerWorker = 5;
    RunSpec spec;
    spec.algorithm = alternativeAt<AlgorithmSpec>(index);
    if (std::holds_alternative<LargeModelAlgorithm>(spec.algorithm))
        return LargeModelAlgorithm{.data = 2,
                                   .tensor = 4,
                                   .zero = 1,
                                   .layers = {.flashAttention = true},
                                   .stages = {.microBatches = kMicroBatches}};
    if (StagesSpec* stages = stagesOf(spec)) *stages = {.microBatches = kMicroBatches, .cut = CutBy::Time};
    if (ClientsSpec* clients = clientsOf(spec))
        *clients = {.clients = std::min(kClientsPerWorker * workers, RunLimits::clients),
                    .fraction = 1.0 / kClientsPerWorker};
    if (auto* mesh = std::get_if<HybridAlgorithm>(&spec.algorithm)) {
        mesh->pipeline = std::gcd(workers, 2);
        mesh->tensor = workers % 8 == 0 ? 2 : 1;
        mesh->data = workers / (mesh->pipeline * mesh->tensor);
    }
    return spec.algorithm;
}

}  // namespace rondo
