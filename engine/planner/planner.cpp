#include "engine/planner/planner.h"

#include <algorithm>
#include <utility>

#include "engine/base/quantity.h"
#include "engine/model/large/pipeline_seconds.h"
#include "engine/model/named_models.h"
#include "engine/planner/plan_search.h"
#include "engine/settings/described.h"

namespace rondo {

namespace {

Problems requestLimitProblems(PlanRequest request, const PlanFieldNames& names) {
    ModelSpec model = modelSpecOf(request.model);
    ClusterSpec cluster{.memoryGb = request.memoryGb, .gpu = request.gpu};
    Problems problems = limitProblems([&](SpecVisitor& v) {
        if (auto* gpt = std::get_if<GptModel>(&model)) gpt->describe(v);
        if (auto* llama = std::get_if<LlamaModel>(&model)) llama->describe(v);
        if (auto* decoder = std::get_if<DecoderModel>(&model)) decoder->describe(v);
        cluster.describe(v);
        v.optionalReal({"tokens", {}, {}}, request.tokens, {1, kMaxPlannedTokens});
        v.optionalReal({"price", {}, {}}, request.price, {0, kMaxGpuHourPrice});
        v.optionalReal({"imbalance", {}, {}}, request.imbalance, {1, kMaxImbalance});
        v.optionalInteger({"lora", {}, {}}, request.loraRank, {1, kMaxLoraRank});
    });
    const auto check = [&](std::string_view where, std::optional<std::int64_t> value,
                           const IntegerLimits& limits) {
        if (value && !allows(limits, *value))
            problems.push_back(
                {std::string(where), std::to_string(*value) + ", expected " + wordsFor(limits)});
    };
    check(names.devices, request.devices, {1, RunLimits::gpus});
    check(names.batch, request.batch, {1, kMaxPlannedBatch});
    check(names.tensor, request.tensor, {1, RunLimits::gpus});
    check(names.pipeline, request.pipeline, {1, RunLimits::gpus});
    check(names.context, request.context, {1, kMaxContextRanks});
    check(names.expert, request.expert, {1, kMaxExperts});
    check(names.microBatch, request.microBatch, {1, kMaxPlannedBatch});
    check(names.chunks, request.chunks, {1, kMaxPlannedChunks});
    check(names.zero, request.zero, {0, 3});
    check(names.shardGroup, request.shardGroup, {1, RunLimits::gpus});
    if (request.gradientBits && request.gradientBits != 16 && request.gradientBits != 32)
        problems.push_back({"gradient_bits", std::to_string(*request.gradientBits) + ", expected 16 or 32"});
    if (request.loraTargets != LoraTargets::Attention && !request.loraRank)
        problems.push_back({std::string(names.loraTargets),
                            "there are no adapters; set " + std::string(names.lora) + ", for example to 16"});
    for (Problem& problem : memorySavingProblems(layerOptionsOf(request), names))
        problems.push_back(std::move(problem));
    if (request.shardGroup && request.zero == 0)
        problems.push_back(
            {std::string(names.shardGroup), "ZeRO stage 0 shards nothing; choose a higher stage"});
    return problems;
}

/// Refuses a search that would take more than about half a minute.
std::optional<Problem> searchSizeProblem(const std::vector<ParallelPlan>& plans,
                                         const PlanFieldNames& names) {
    const std::string remedy = "; narrow the search by choosing " + std::string(names.pipeline) + ", " +
                               std::string(names.tensor) + " or " + std::string(names.microBatch);
    if (std::ssize(plans) > kMaxSearchedPlans)
        return Problem{std::string(names.devices), "there are " + groupedDigits(std::ssize(plans)) +
                                                       " valid plans, but the limit is " +
                                                       groupedDigits(kMaxSearchedPlans) + remedy};
    std::int64_t passes = 0;
    for (std::size_t i = 0; i < plans.size(); ++i) {
        // Plans that differ only in their ZeRO stage are consecutive, and share one simulation.
        if (i == 0 || plans[i].zero <= plans[i - 1].zero) passes += maxPlayedPasses(plans[i]);
    }
    if (passes <= kMaxSearchedPasses) return std::nullopt;
    return Problem{std::string(names.devices), "comparing the " + groupedDigits(std::ssize(plans)) +
                                                   " valid plans would simulate " + groupedDigits(passes) +
                                                   " pipeline passes, but the limit is " +
                                                   groupedDigits(kMaxSearchedPasses) + remedy};
}

}  // namespace

bool isPlannedAsPublished(const LanguageModel& model) {
    constexpr std::int64_t kGpt2XlWidth = 1600;
    return model.isGpt() && model.width > kGpt2XlWidth;
}

LayerOptions layerOptionsOf(const PlanRequest& request) {
    return {.sequenceParallel = request.sequenceParallel.value_or(true),
            .flashAttention = request.flashAttention.value_or(!isPlannedAsPublished(request.model)),
            .fp32Gradients = request.gradientBits == 32,
            .reshardAfterForward = request.reshardAfterForward,
            .framework = request.framework,
            .overlapGradients = request.overlapGradients,
            .loraRank = request.loraRank.value_or(0),
            .loraTargets = request.loraTargets,
            .weightBits = request.weightBits,
            .optimizerBits = request.optimizerBits,
            .offload = request.offload};
}

Result<PlanList> planTraining(const PlanRequest& request, const PlanFieldNames& names,
                              const std::stop_token& stop) {
    Problems problems = requestLimitProblems(request, names);
    if (problems.empty()) problems = shapeProblems(request.model, names);
    if (!problems.empty()) return problems;
    auto found = searchPlans(request, names);
    if (!found) return found.problems();
    if (auto problem = searchSizeProblem(found->plans, names)) {
        if (request.context) return *std::move(problem);
        PlanRequest narrowed = request;
        narrowed.context = 1;
        auto list = planTraining(narrowed, names, stop);
        if (list)
            list.value().rejected.push_back(
                {"c > 1", "There are too many plans to compare. Choose c to try context parallelism."});
        return list;
    }

    PlanList list{.rejected = std::move(found.value().rejected)};
    list.plans.reserve(found->plans.size());
    LargeRun run = largeRunOf(request, {});
    for (const ParallelPlan& plan : found->plans) {
        if (stop.stop_requested()) return Problem{"", "the search was stopped"};
        run.plan = plan;
        list.plans.push_back({plan, estimatePlan(run)});
        list.fitting += list.plans.back().estimate.fits() ? 1 : 0;
    }
    std::ranges::stable_sort(list.plans, {}, [](const RankedPlan& ranked) {
        const PlanEstimate& estimate = ranked.estimate;
        return std::pair(estimate.fits() ? 0 : estimate.memory.peak, estimate.stepSeconds());
    });
    return list;
}

LargeRun largeRunOf(const PlanRequest& request, const ParallelPlan& plan) {
    return {request.model, gpuOf(request.gpu, request.memoryGb), plan};
}

RunSpec settingsOf(const PlanRequest& request, const ParallelPlan& plan) {
    RunSpec spec;
    spec.name = std::string(titleOf(request.model)) + " on " + groupedDigits(plan.gpus()) + " × " +
                gpuOf(request.gpu, request.memoryGb).title;
    spec.runOn = RunOn::Virtual;
    spec.workers = plan.pipeline;
    spec.batch = plan.microBatch * plan.microBatches;
    spec.model = modelSpecOf(request.model);
    spec.weights.modelled = true;
    spec.optimizer = AdamOptimizer{};
    spec.algorithm = LargeModelAlgorithm{
        .data = plan.data,
        .tensor = plan.tensor,
        .zero = plan.zero,
        .shardGroup = plan.shardGroup,
        .layers = plan.layers,
        .stages = {.schedule = plan.chunks > 1 ? ScheduleChoice::Interleaved : ScheduleChoice::OneFOneB,
                   .microBatches = plan.microBatches,
                   .chunks = plan.chunks},
        .context = plan.context,
        .expert = plan.expert};
    spec.cluster.gpu = request.gpu;
    spec.cluster.memoryGb = request.memoryGb;
    spec.stop.steps = 1;
    return spec;
}

}  // namespace rondo
