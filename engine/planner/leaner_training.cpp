#include "engine/planner/leaner_training.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "engine/base/quantity.h"
#include "engine/model/large/stage_memory.h"
#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_search.h"

namespace rondo {

namespace {

constexpr std::int64_t kMinOfferedSequence = 512;
/// Offloading is offered only if the host's memory need not be larger than this multiple of its GPUs'.
constexpr std::int64_t kMaxHostToGpuMemory = 6;

/// Only that plan's time is estimated, which is much faster than ranking all plans.
RankedPlan leanestPlan(const PlanRequest& request) {
    LargeRun run = largeRunOf(request, {});
    ParallelPlan leanest;
    std::int64_t lowest = std::numeric_limits<std::int64_t>::max();
    const PlanCandidates found = valueOrThrow(searchPlans(request, {}));
    for (const ParallelPlan& plan : found.plans) {
        run.plan = plan;
        if (memoryOfStage(run, 0).peak >= lowest) continue;
        if (const std::int64_t peak = peakMemory(run); peak < lowest) {
            lowest = peak;
            leanest = plan;
        }
    }
    run.plan = leanest;
    return {leanest, estimatePlan(run)};
}

/// "fits with sequences of 2,048 tokens, in 21.3 GB per GPU, which is tight"
std::string howItFits(const PlanRequest& asked, const PlanRequest& offered) {
    const RankedPlan leanest = leanestPlan(offered);
    std::string text = " fits";
    if (offered.model.sequence != asked.model.sequence)
        text += " with sequences of " + groupedDigits(offered.model.sequence) + " tokens,";
    text += " in " + memoryText(leanest.estimate.memory.peak) + " per GPU";
    if (offered.offload)
        text += " and " + memoryText(hostBytes(offered, leanest.plan)) + " of CPU memory per machine";
    return text + (leanest.estimate.isTight() ? ", which is tight." : ".");
}

std::optional<LeanerTraining> withLeanerOptimiser(const PlanRequest& request) {
    PlanRequest small = request, offloaded = request;
    small.optimizerBits = 8;
    if (small != request && anyFittingPlan(small))
        return LeanerTraining{small, "8-bit Adam",
                              "Training with an 8-bit optimiser" + howItFits(request, small)};
    offloaded.offload = true;
    if (offloaded == request || !anyFittingPlan(offloaded)) return std::nullopt;
    const LargeRun run =
        largeRunOf(offloaded, {.data = request.devices, .zero = 3, .layers = layerOptionsOf(offloaded)});
    if (offloadedBytes(run, 0) > kMaxHostToGpuMemory * run.gpu.memoryBytes) return std::nullopt;
    return LeanerTraining{offloaded, "offloading",
                          "Offloading the optimiser" + howItFits(request, offloaded)};
}

bool hasHeadroom(const PlanRequest& request) {
    return anyFittingPlan(request) && !leanestPlan(request).estimate.isTight();
}

/// Halves the sequences until a plan fits.
std::optional<LeanerTraining> withAdapters(const PlanRequest& request, std::int64_t weightBits,
                                           bool needsHeadroom = false) {
    PlanRequest tuning = request;
    tuning.loraRank = request.loraRank.value_or(kUsualLoraRank);
    tuning.weightBits = weightBits;
    while (needsHeadroom ? !hasHeadroom(tuning) : !anyFittingPlan(tuning)) {
        tuning.model.sequence /= 2;
        if (tuning.model.sequence < kMinOfferedSequence) return std::nullopt;
    }
    const std::string name = weightBits == 4 ? "QLoRA" : "LoRA";
    const bool onlyShorter = request.loraRank && request.weightBits == weightBits;
    return LeanerTraining{tuning, onlyShorter ? "shorter sequences" : name,
                          "Fine-tuning with " + name + " of rank " + std::to_string(*tuning.loraRank) +
                              (weightBits == 4 ? " (4-bit weights)" : "") + howItFits(request, tuning)};
}

}  // namespace

std::vector<LeanerTraining> leanerTrainingThatFits(const PlanRequest& request) {
    std::vector<LeanerTraining> all;
    if (auto optimiser = withLeanerOptimiser(request)) all.push_back(*std::move(optimiser));
    const auto lora = withAdapters(request, request.weightBits);
    if (lora) all.push_back(*lora);
    const std::int64_t reached = lora ? lora->request.model.sequence : 0;
    if (request.weightBits > 4 && reached < request.model.sequence)
        if (auto quantised = withAdapters(request, 4);
            quantised && quantised->request.model.sequence > reached)
            all.push_back(*std::move(quantised));
    const auto isSafe = [](const LeanerTraining& one) {
        return one.request.loraRank && hasHeadroom(one.request);
    };
    if (!all.empty() && std::ranges::none_of(all, isSafe))
        if (auto safe = withAdapters(request, 4, true)) {
            if (safe->method == all.back().method) safe->method = "more headroom";
            all.push_back(*std::move(safe));
        }
    std::ranges::stable_partition(
        all, [&](const LeanerTraining& one) { return one.request.model == request.model; });
    return all;
}

std::string adviceIfAllAreTight(const PlanRequest& request, const PlanList& list) {
    const auto tight =
        std::ranges::count_if(list.plans, [](const RankedPlan& one) { return one.estimate.lacksHeadroom(); });
    // With fixed choices, another plan is a smaller change than another way to train.
    const bool isFree =
        !request.tensor && !request.pipeline && !request.zero && !request.recompute && !request.microBatch;
    if (!isFree || tight == 0 || std::cmp_less(tight, list.fitting)) return {};
    for (const LeanerTraining& one : leanerTrainingThatFits(request))
        if (hasHeadroom(one.request)) return "Every plan that fits is tight. " + one.text;
    return {};
}

}  // namespace rondo
