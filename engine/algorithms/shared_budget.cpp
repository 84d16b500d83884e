#include "engine/algorithms/shared_budget.h"

#include <algorithm>

#include "engine/model/learning_rates.h"

namespace rondo {

bool sharesBudget(const RunSpec& spec) {
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    return server && server->mode == ServerMode::Async && server->sharedBudget &&
           (spec.stop.steps || spec.stop.epochs);
}

std::optional<std::int64_t> sharedStepsLeft(const RunSpec& spec, std::int64_t trainSamples,
                                            const BatchPlan::Start& furthest,
                                            std::span<const BatchPlan::Start> own) {
    if (!sharesBudget(spec)) return std::nullopt;
    // This is negative once the fastest worker has done more than its share.
    std::int64_t perWorker = spec.stop.steps.value_or(kMostSteps) - furthest.step.value;
    if (spec.stop.epochs) {
        const std::int64_t batch = spec.workers * spec.batch;
        const auto stepsFor = [batch](std::int64_t samples) { return (samples + batch - 1) / batch; };
        const auto [epoch, used] = furthest.place;
        perWorker = std::min(perWorker, stepsFor(trainSamples - used) +
                                            (*spec.stop.epochs - epoch - 1) * stepsFor(trainSamples));
    }
    std::int64_t left = spec.workers * perWorker;
    for (const BatchPlan::Start& worker : own) left += furthest.step.value - worker.step.value;
    return std::max<std::int64_t>(0, left);
}

RunSpec withBudgetForMode(const RunSpec& before, RunSpec next) {
    const auto* earlier = std::get_if<ParameterServerAlgorithm>(&before.algorithm);
    auto* server = std::get_if<ParameterServerAlgorithm>(&next.algorithm);
    if (!server) return next;
    if (earlier && earlier->mode == server->mode)
        server->sharedBudget = earlier->sharedBudget;
    else
        server->sharedBudget = server->mode == ServerMode::Async && !next.stop.accuracy &&
                               !next.stop.seconds && !annealsUntilEnd(next);
    return next;
}

}  // namespace rondo
