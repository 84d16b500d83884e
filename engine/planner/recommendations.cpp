#include "engine/planner/recommendations.h"

#include <algorithm>
#include <span>

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

/// Step times within the first factor count as equal. A simpler or leaner plan may be slower by the second.
constexpr double kNearlyEqualTime = 1.02, kMaxRecommendedSlowdown = 1.25;
/// A single GPU may be slower by this factor to avoid tight memory, which allows full recomputation.
constexpr double kMaxSlowdownForSafety = 1.5;
/// The fraction of the memory that a third plan has to free to be worth a recommendation.
constexpr double kMinExtraHeadroom = 0.1;

std::int64_t freeBytesOf(const RankedPlan& one) {
    return *one.estimate.memory.capacity - one.estimate.memory.peak;
}

/// 0 for every plan with enough headroom.
double memoryRiskOf(const RankedPlan& one) {
    const RankMemory& memory = one.estimate.memory;
    return one.estimate.isTight() ? static_cast<double>(std::max(memory.peak, one.estimate.defaultsPeak)) /
                                        static_cast<double>(*memory.capacity)
                                  : 0;
}

/// Splitting a model changes its code, while sharding and recomputation only wrap it.
auto effortOf(const RankedPlan& one) {
    const ParallelPlan& plan = one.plan;
    return std::tuple(plan.pipeline > 1, plan.tensor > 1, plan.context > 1, plan.chunks > 1,
                      memoryRiskOf(one), plan.zero > 0, plan.layers.recompute != Recomputation::None,
                      plan.expert > 1);
}

std::string replicationText(const ParallelPlan& plan) {
    const std::string replicas =
        plan.zero == 0 || plan.context == 1
            ? groupedDigits(plan.data) + (plan.data == plan.gpus() ? " GPUs" : " replicas")
            : groupedDigits(plan.weightReplicas()) + " copies of the weights";
    if (plan.zero == 0) return "data parallelism over " + replicas;
    return (plan.zero == 3 ? "FSDP" : "ZeRO-" + std::to_string(plan.zero)) + " over " + replicas +
           (plan.isHybrid() ? " in shard groups of " + std::to_string(plan.shards()) : "");
}

const char* softwareFor(const ParallelPlan& plan) {
    if (plan.fusesKernels()) return plan.usesLora() ? " in Megatron Bridge" : " in Megatron-LM";
    return plan.layers.offload ? " in PyTorch with DeepSpeed" : " in PyTorch";
}

std::string methodText(const ParallelPlan& plan) {
    std::vector<std::string> methods;
    if (plan.tensor > 1)
        methods.push_back(std::to_string(plan.tensor) + (plan.layers.sequenceParallel
                                                             ? "-way tensor and sequence parallelism"
                                                             : "-way tensor parallelism"));
    if (plan.context > 1) methods.push_back(std::to_string(plan.context) + "-way context parallelism");
    if (plan.expert > 1) methods.push_back(std::to_string(plan.expert) + "-way expert parallelism");
    if (plan.pipeline > 1)
        methods.push_back(std::to_string(plan.pipeline) + " pipeline stages" +
                          (plan.chunks > 1 ? " of " + counted(plan.chunks, "chunk") : ""));
    if (plan.data > 1 || (plan.zero > 0 && plan.context > 1)) methods.push_back(replicationText(plan));
    std::string text = methods.empty() ? "Use one GPU" : "Use ";
    for (std::size_t i = 0; i < methods.size(); ++i)
        text.append(i == 0 ? "" : i + 1 < methods.size() ? ", " : " and ").append(methods[i]);
    text += softwareFor(plan);
    text += ", with micro-batches of " + std::to_string(plan.microBatch);
    if (plan.layers.recompute != Recomputation::None)
        text.append(" and ").append(nameOf(plan.layers.recompute)).append(" recomputation");
    return text + '.';
}

std::string extraTimeText(const RankedPlan& plan, const RankedPlan& fastest) {
    const double extra = plan.estimate.stepSeconds() / fastest.estimate.stepSeconds() - 1;
    if (extra >= 1) return "takes " + quantityText(1 + extra, Quantity::Times) + " as long";
    return extra < 0.001 ? "takes no longer" : "takes " + formatPercent(extra) + " longer";
}

std::string whyFastest(const RankedPlan& plan, const RankedPlan& first) {
    if (&plan != &first && !first.estimate.lacksHeadroom())
        return "It " + extraTimeText(plan, first) + " than a plan that may not fit with PyTorch's defaults.";
    if (&plan != &first)
        return "It " + extraTimeText(plan, first) + " than a plan that leaves only " +
               memoryText(freeBytesOf(first)) + " free.";
    const StepBreakdown& time = plan.estimate.time;
    return "It spends " + formatPercent(time.compute / time.seconds()) +
           " of each step on forward and backward passes" +
           (plan.estimate.lacksHeadroom() ? ", but leaves only " + memoryText(freeBytesOf(plan)) + " free."
                                          : ".");
}

std::string whySimplest(const RankedPlan& simplest, const RankedPlan& fastest) {
    const ParallelPlan& plan = simplest.plan;
    if (&simplest != &fastest && !fastest.plan.splitsModel()) {
        if (memoryRiskOf(simplest) < memoryRiskOf(fastest))
            return "It needs no model parallelism either, has more memory to spare";
        return plan.zero < fastest.plan.zero ? "It needs no sharding" : "It needs no recomputation";
    }
    if (!plan.splitsModel()) return "It needs no model parallelism";
    if (plan.pipeline == 1) return "It needs no pipeline";
    if (plan.tensor == 1) return "It needs no tensor parallelism";
    return plan.chunks == 1 ? "It needs no interleaving" : "It has no simpler alternative of similar speed";
}

using RankedPlans = std::vector<const RankedPlan*>;

/// The plan with the lowest key among those that are at most `slowdown` times slower than the first. Of
/// equally good plans, it is the fastest.
const RankedPlan& bestWithin(const RankedPlans& plans, double slowdown, const auto& key) {
    const auto end = std::ranges::find_if(plans, [&](const RankedPlan* one) {
        return one->estimate.stepSeconds() > slowdown * plans.front()->estimate.stepSeconds();
    });
    return **std::ranges::min_element(plans.begin(), end, {},
                                      [&](const RankedPlan* one) { return key(*one); });
}

}  // namespace

std::vector<Recommendation> recommendPlans(const PlanList& list) {
    if (list.fitting == 0) return {};
    RankedPlans fitting, unsplit;
    for (const RankedPlan& one : std::span(list.plans).first(list.fitting)) {
        fitting.push_back(&one);
        if (!one.plan.splitsModel()) unsplit.push_back(&one);
    }
    std::vector<Recommendation> all;
    const auto add = [&](const char* goal, const char* title, const RankedPlan& plan, std::string reason) {
        const auto index = static_cast<std::size_t>(&plan - list.plans.data());
        const auto same = std::ranges::find(all, index, &Recommendation::plan);
        all.push_back({goal, title, index,
                       same == all.end() ? methodText(plan.plan) : "Use the " + same->goal + " plan.",
                       std::move(reason)});
    };
    const bool oneGpu = fitting.front()->plan.gpus() == 1;
    const RankedPlan& fastest =
        bestWithin(fitting, oneGpu ? kMaxSlowdownForSafety : kNearlyEqualTime, memoryRiskOf);
    add("fastest", oneGpu ? "Best plan" : "Fastest", fastest, whyFastest(fastest, *fitting.front()));

    const auto price = [&](const RankedPlan& plan) {
        return &plan == &fastest ? "." : ", and " + extraTimeText(plan, fastest) + '.';
    };
    const auto addRoomy = [&](const RankedPlan& plan) {
        add("headroom", "Most headroom", plan,
            "It leaves " + memoryText(freeBytesOf(plan)) + " free on each GPU" + price(plan));
    };
    const auto safe =
        std::ranges::find_if(fitting, [](const RankedPlan* one) { return !one->estimate.isTight(); });
    const bool lacksSafePlan = fastest.estimate.isTight() && safe != fitting.end();
    if (oneGpu && lacksSafePlan) addRoomy(**safe);
    if (oneGpu) return all;

    const RankedPlan& simplest =
        bestWithin(unsplit.empty() ? fitting : unsplit, kMaxRecommendedSlowdown, effortOf);
    add("simplest", "Simplest", simplest, whySimplest(simplest, fastest) + price(simplest));

    const RankedPlan& roomiest = bestWithin(fitting, kMaxRecommendedSlowdown,
                                            [](const RankedPlan& one) { return one.estimate.memory.peak; });
    // A much slower plan is no alternative for someone who wants headroom.
    const bool simplestCompetes =
        simplest.estimate.stepSeconds() <= kMaxRecommendedSlowdown * fastest.estimate.stepSeconds();
    const std::int64_t gain =
        freeBytesOf(roomiest) - std::max(freeBytesOf(fastest), simplestCompetes ? freeBytesOf(simplest) : 0);
    if (lacksSafePlan && simplest.estimate.isTight())
        addRoomy(roomiest.estimate.isTight() ? **safe : roomiest);
    else if (static_cast<double>(gain) >=
             kMinExtraHeadroom * static_cast<double>(*roomiest.estimate.memory.capacity))
        addRoomy(roomiest);
    return all;
}

std::optional<TrainingBudget> budgetOf(const PlanRequest& request, const PlanEstimate& estimate) {
    if (!request.tokens) return std::nullopt;
    const double hours = *request.tokens / estimate.tokensPerSecond / 3600;
    TrainingBudget budget{hours / 24, hours * static_cast<double>(request.devices), {}};
    if (request.price) budget.cost = budget.gpuHours * *request.price;
    return budget;
}

std::string speedText(const PlanEstimate& estimate) {
    return quantityText(estimate.stepSeconds(), Quantity::Time) + " per step · " +
           formatPercent(estimate.mfu) + " MFU · " + memoryText(estimate.memory.peak) +
           (estimate.isTight() ? " (tight)" : "");
}

std::string budgetText(const TrainingBudget& budget) {
    return (budget.days < 1 ? roundedNumber(24 * budget.days, 3) + " hours"
                            : roundedNumber(budget.days, 3) + " days") +
           " · " + roundedNumber(budget.gpuHours, 3) + " GPU-hours" +
           (budget.cost ? " · cost " + roundedNumber(*budget.cost, 3) : "");
}

}  // namespace rondo
