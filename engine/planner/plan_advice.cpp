#include "engine/planner/plan_advice.h"

#include <algorithm>

#include "engine/base/quantity.h"
#include "engine/model/large/divisors.h"
#include "engine/planner/leaner_training.h"
#include "engine/planner/plan_search.h"
#include "engine/planner/plan_text.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

PlanRequest withFreeChoices(PlanRequest request) {
    request.tensor = request.pipeline = request.microBatch = request.chunks = request.zero = std::nullopt;
    request.shardGroup = request.context = request.expert = std::nullopt;
    request.recompute = std::nullopt;
    return request;
}

std::string adviceOnDevices(const PlanRequest& request) {
    const auto gpus = [](std::int64_t count) {
        return groupedDigits(count) + (count == 1 ? " GPU" : " GPUs");
    };
    const std::int64_t fewest = fewestDevicesThatFit(request), machine = request.gpu.perMachine;
    if (fewest == 0) return " Use shorter sequences or GPUs with more memory.";
    const std::string text = " With " + gpus(fewest) + ", the model would fit at this global batch";
    if (fewest < request.devices) {
        const std::int64_t more = fewestDevicesThatFit(request, request.devices);
        return text + ", because that number divides better" +
               (more > 0 ? "; so do " + gpus(more) + '.' : ".");
    }
    const std::int64_t whole = fewest > machine ? fewestDevicesThatFit(request, fewest, machine) : fewest;
    return text + (whole > fewest ? "; in whole machines, it takes " + gpus(whole) + '.' : ".");
}

/// Names the first option outside the search with which a plan would fit.
std::string adviceOnKernels(PlanRequest request) {
    request.sequenceParallel = true;
    if (anyFittingPlan(request)) return " With sequence parallelism, a plan fits on these GPUs.";
    request.flashAttention = true;
    if (anyFittingPlan(request)) return " With FlashAttention, a plan fits on these GPUs.";
    if (needsPyTorch(layerOptionsOf(request))) return {};
    request.gradientBits = 16;
    if (anyFittingPlan(request)) return " With 16-bit gradients, a plan fits on these GPUs.";
    request.gradientBits.reset();
    request.framework = Framework::Megatron;
    return anyFittingPlan(request)
               ? " With fused kernels (the framework Megatron), a plan fits on these GPUs."
               : "";
}

/// Full training is the default, although most people with few GPUs want to fine-tune.
std::string adviceOnLeanerTraining(const PlanRequest& request) {
    std::string text = request.loraRank ? "" : " This assumes that all parameters are trained.";
    for (const LeanerTraining& leaner : leanerTrainingThatFits(request)) text += ' ' + leaner.text;
    return text;
}

}  // namespace

std::int64_t fewestDevicesThatFit(const PlanRequest& request, std::int64_t min, std::int64_t multipleOf) {
    // Interleaving and less recomputation only take more memory.
    PlanRequest lean = withFreeChoices(request);
    lean.chunks = 1;
    lean.recompute = Recomputation::Full;
    const std::vector<std::int64_t> replicas = divisorsOf(request.batch);
    std::int64_t fewest = RunLimits::gpus + 1;
    const auto tryReplicas = [&] {
        for (auto data = replicas.rbegin(); data != replicas.rend(); ++data) {
            lean.devices = *lean.tensor * *lean.context * *lean.pipeline * *data;
            if (lean.devices >= fewest || lean.devices < min || lean.devices % multipleOf != 0) continue;
            if (!anyFittingPlan(lean)) break;  // fewer replicas have larger shards
            fewest = lean.devices;
        }
    };
    if (needsPyTorch(layerOptionsOf(request))) {
        lean.context = lean.tensor = lean.pipeline = 1;
        tryReplicas();
        return fewest > RunLimits::gpus ? 0 : fewest;
    }
    for (const std::int64_t context : searchedContextRanks(request.model))
        for (const std::int64_t tensor : searchedTensorRanks(request))
            for (std::int64_t stages = 1; stages <= request.model.layers; ++stages) {
                lean.context = context;
                lean.tensor = tensor;
                lean.pipeline = stages;
                tryReplicas();
            }
    return fewest > RunLimits::gpus ? 0 : fewest;
}

std::string adviceIfNothingFits(const PlanRequest& request, const PlanList& list) {
    if (list.fitting > 0 || list.plans.empty()) return {};
    const RankedPlan& nearest = list.plans.front();
    const std::string text =
        (list.plans.size() == 1 ? "This plan does not fit. "
                                : "No plan fits. The nearest is " + describePlan(nearest.plan) + ". ") +
        whyItDoesNotFit(nearest);
    const PlanRequest free = withFreeChoices(request);
    if (const auto other = free == request ? std::nullopt : anyFittingPlan(free))
        return text + " Other choices fit on these GPUs, such as " + describePlan(*other) + '.';
    return text + adviceOnLeanerTraining(request) + adviceOnKernels(free) + adviceOnDevices(free);
}

std::string hybridShardingHint(const PlanRequest& request, const PlanList& list) {
    constexpr double kMinSpeedup = 1.05;
    if (list.fitting == 0 || request.shardGroup || request.zero == 0) return {};
    PlanRequest hybrid = request;
    hybrid.tensor = request.tensor.value_or(1);
    hybrid.pipeline = request.pipeline.value_or(1);
    hybrid.context = request.context.value_or(1);
    hybrid.shardGroup = request.gpu.perMachine / *hybrid.tensor;
    const auto others = planTraining(hybrid, {});
    if (hybrid.shardGroup < 2 || !others || others->fitting == 0) return {};
    const double speedup =
        list.plans.front().estimate.stepSeconds() / others->plans.front().estimate.stepSeconds();
    if (speedup < kMinSpeedup) return {};
    return "Hybrid sharding (HSDP) with a shard group of " + std::to_string(*hybrid.shardGroup) +
           " would be " + quantityText(speedup, Quantity::Times) + " faster.";
}

}  // namespace rondo
