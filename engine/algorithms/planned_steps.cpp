#include "engine/algorithms/planned_steps.h"

#include <algorithm>
#include <memory>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/data/batches/batch_shares.h"

namespace rondo {

std::optional<std::int64_t> plannedSteps(
    const RunSpec& spec, std::optional<std::int64_t> samples,
    FunctionRef<std::optional<std::int64_t>(std::int64_t epochs)> stepsUntil) {
    if (sharesBudget(spec)) return std::nullopt;
    std::optional<std::int64_t> steps = spec.stop.steps;
    const auto atMost = [&](std::int64_t n) { steps = std::min(steps.value_or(n), n); };
    if (spec.stop.rounds && traitsOf(spec).roundsPerStep > 0)
        atMost(std::min(kMostSteps, *spec.stop.rounds * traitsOf(spec).stepsPerRound));
    if (const auto most = roundsInBudget(spec)) atMost(*most);
    if (spec.stop.epochs) {
        if (!samples) return std::nullopt;
        const auto until = traitsOf(spec).hasClients()
                               ? std::optional(roundsUntil(spec, *samples, *spec.stop.epochs))
                               : stepsUntil(*spec.stop.epochs);
        if (!until) return std::nullopt;
        atMost(*until);
    }
    return steps;
}

std::vector<StepKind> stepKinds(const RunSpec& spec, std::optional<std::int64_t> trainSamples,
                                std::int64_t steps) {
    const std::int64_t global = meshOf(spec).data * spec.batch, all = trainSamples.value_or(global);
    const std::int64_t perEpoch = std::max<std::int64_t>(1, (all + global - 1) / global), rest = all % global;
    std::vector<StepKind> kinds;
    const auto addRange = [&](std::int64_t first, std::int64_t end) {
        const std::int64_t last = std::min(end, steps);
        if (last <= first) return;
        const std::int64_t smaller = rest > 0 ? last / perEpoch - first / perEpoch : 0;
        if (smaller < last - first) kinds.push_back({last - first - smaller, global, first, end});
        if (smaller > 0) kinds.push_back({smaller, rest, first, end});
    };
    const StagesSpec* stages = stagesOf(spec);
    const std::int64_t freezeAfter = stages && stages->freezeLayers > 0 ? stages->freezeAfter : 0;
    addRange(0, freezeAfter);
    addRange(freezeAfter, kMostSteps);
    return kinds;
}

SliceSizes plannedSlices(const RunSpec& spec) {
    if (spec.batchSplit == BatchSplit::Speed && hasModelledCompute(spec))
        return [shares = std::make_shared<BatchShares>(replicaSpeeds(spec))](
                   int replica, std::int64_t samples) { return shares->of(replica, samples).size; };
    return [replicas = meshOf(spec).data, same = std::holds_alternative<SameSplit>(spec.split)](
               int replica, std::int64_t samples) {
        return samples / replicas + ((same ? 0 : replica) < samples % replicas ? 1 : 0);
    };
}

std::int64_t epochOf(const RunSpec& spec, const BatchPlan& batches, Step step) {
    if (!traitsOf(spec).hasClients()) return batches.epochOf(step);
    return static_cast<std::int64_t>(step.value * epochsPerRound(spec, batches.samples()) + 1e-9);
}

}  // namespace rondo
