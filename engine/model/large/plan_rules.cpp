#include "engine/model/large/plan_rules.h"

#include <algorithm>
#include <numeric>
#include <string>

#include "engine/base/text.h"
#include "engine/model/large/divisors.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

Problems shapeProblems(const LanguageModel& model, const PlanFieldNames& names) {
    if (!model.parts.headSize && model.width % model.heads != 0)
        return {doesNotDivide(names.heads, model.heads, "the width of " + std::to_string(model.width),
                              divisorsOf(model.width))};
    if (model.heads % model.kvHeads != 0)
        return {doesNotDivide(names.kvHeads, model.kvHeads, "the " + counted(model.heads, "attention head"),
                              divisorsOf(model.heads))};
    const ExpertParts& experts = model.parts.experts;
    const std::string where(names.parts);
    if (experts.count > 0 && experts.perToken > experts.count)
        return {{where, "each token uses " + counted(experts.perToken, "expert") + ", but a layer has only " +
                            std::to_string(experts.count)}};
    if (model.hasLatentAttention() && model.parts.latent.ropeSize > model.headSize())
        return {{where, "the RoPE size of " + std::to_string(model.parts.latent.ropeSize) +
                            " exceeds the head size of " + std::to_string(model.headSize())}};
    return {};
}

namespace {

/// The greatest common divisor of the MLPs that tensor ranks split; 0 if there are only routed experts.
std::int64_t splitMlpWidth(const LanguageModel& model) {
    std::int64_t width = 0;
    model.layerCounts().forEach(
        [&](LayerKind kind, std::int64_t) { width = std::gcd(width, model.commonMlpWidth(kind)); });
    return width;
}

}  // namespace

std::int64_t maxTensorRanks(const LanguageModel& model) {
    return std::gcd(std::gcd(model.heads, model.kvHeads), splitMlpWidth(model));
}

Problems memorySavingProblems(const LayerOptions& layers, const PlanFieldNames& names) {
    Problems problems;
    const auto add = [&](std::string_view where, std::string what) {
        problems.push_back({std::string(where), std::move(what)});
    };
    const std::string setLora = "; set " + std::string(names.lora) + ", for example to 16";
    if (layers.weightBits != 4 && layers.weightBits != 8 && layers.weightBits != 16)
        add(names.weightBits, std::to_string(layers.weightBits) + ", expected 4, 8 or 16");
    else if (layers.weightBits < 16 && layers.loraRank == 0)
        add(names.weightBits, "quantised weights are frozen, so only LoRA adapters can be trained" + setLora);
    if (layers.optimizerBits != 8 && layers.optimizerBits != 32)
        add(names.optimizerBits, std::to_string(layers.optimizerBits) + ", expected 8 or 32");
    return problems;
}

std::optional<Problem> tensorProblem(const LanguageModel& model, std::int64_t tensor,
                                     const LayerOptions& layers, std::int64_t devices,
                                     const PlanFieldNames& names) {
    const auto refuse = [&](const std::string& what) {
        return doesNotDivide(names.tensor, tensor, what,
                             divisorsOf(std::gcd(maxTensorRanks(model), devices)));
    };
    if (model.heads % tensor != 0) return refuse("the " + counted(model.heads, "attention head"));
    const bool sharesHeads =
        tensor % model.kvHeads == 0 && layers.framework != Framework::PyTorch && !needsPyTorch(layers);
    if (model.kvHeads % tensor != 0 && !sharesHeads)
        return refuse("the " + counted(model.kvHeads, "key-value head"));
    if (const std::int64_t width = splitMlpWidth(model); width % tensor != 0)
        return refuse("the MLP width of " + std::to_string(width));
    if (devices % tensor != 0) return refuse("the " + counted(devices, "GPU"));
    return std::nullopt;
}

std::optional<Problem> contextProblem(const LanguageModel& model, std::int64_t context,
                                      const PlanFieldNames& names) {
    if (context == 1 || model.sequence % (2 * context) == 0) return std::nullopt;
    return Problem{
        std::string(names.context),
        "zigzag partitioning cuts each sequence into " + counted(2 * context, "equal chunk") +
            ", which does not work for " + counted(model.sequence, "token") +
            nearestValidText(context, divisorsOf(model.sequence % 2 == 0 ? model.sequence / 2 : 1))};
}

std::optional<Problem> expertProblem(const LanguageModel& model, const ParallelPlan& plan,
                                     const PlanFieldNames& names) {
    if (plan.expert == 1) return std::nullopt;
    if (!model.hasExperts())
        return Problem{std::string(names.expert),
                       "the model has no experts to divide; the only valid value is 1"};
    const std::int64_t experts = model.parts.experts.count, common = std::gcd(experts, plan.stageGpus());
    if (common % plan.expert == 0) return std::nullopt;
    return doesNotDivide(names.expert, plan.expert,
                         experts % plan.expert != 0
                             ? "the " + counted(experts, "expert")
                             : "the " + counted(plan.stageGpus(), "GPU") + " of a stage",
                         divisorsOf(common));
}

std::optional<Problem> pipelineProblem(const LanguageModel& model, std::int64_t pipeline,
                                       const PlanFieldNames& names) {
    if (pipeline <= model.layers) return std::nullopt;
    return Problem{std::string(names.pipeline), counted(pipeline, "stage") + " are more than the model's " +
                                                    counted(model.layers, "layer") + "; use at most " +
                                                    std::to_string(model.layers)};
}

std::optional<Problem> shardGroupProblem(const ParallelPlan& plan, const PlanFieldNames& names) {
    if (plan.shardGroup == 0 || plan.weightReplicas() % plan.shardGroup == 0) return std::nullopt;
    return doesNotDivide(names.shardGroup, plan.shardGroup,
                         "the " + counted(plan.weightReplicas(), "replica"),
                         divisorsOf(plan.weightReplicas()));
}

std::optional<Problem> chunksProblem(const LanguageModel& model, const ParallelPlan& plan,
                                     const PlanFieldNames& names) {
    if (plan.chunks == 1) return std::nullopt;
    const std::string where(names.chunks), chunks = counted(plan.chunks, "chunk");
    if (plan.pipeline == 1)
        return Problem{where, chunks + " need a pipeline of at least 2 stages; the nearest valid value is 1"};
    // The embedding and the output layer may each be a chunk of their own.
    if (const std::int64_t most = (model.layers + 2) / plan.pipeline; plan.chunks > most)
        return Problem{where, chunks + " on each of " + counted(plan.pipeline, "stage") +
                                  " are too many for " + counted(model.layers, "layer") +
                                  "; the nearest valid value is " +
                                  std::to_string(std::max<std::int64_t>(most, 1))};
    return std::nullopt;
}

Problems planProblems(const LanguageModel& model, const ParallelPlan& plan, const PlanFieldNames& names) {
    Problems problems = memorySavingProblems(plan.layers, names);
    if (auto problem = tensorProblem(model, plan.tensor, plan.layers, 0, names))
        problems.push_back(std::move(*problem));
    if (auto problem = contextProblem(model, plan.context, names)) problems.push_back(std::move(*problem));
    if (auto problem = expertProblem(model, plan, names)) problems.push_back(std::move(*problem));
    auto ofStages = pipelineProblem(model, plan.pipeline, names);
    if (!ofStages) ofStages = chunksProblem(model, plan, names);
    if (ofStages) problems.push_back(std::move(*ofStages));
    if (auto problem = shardGroupProblem(plan, names); problem && plan.zero > 0)
        problems.push_back(std::move(*problem));
    if (plan.gpus() > RunLimits::gpus)
        problems.push_back({std::string(names.devices), "the plan has " + counted(plan.gpus(), "GPU") +
                                                            ", but the limit is " +
                                                            std::to_string(RunLimits::gpus)});
    return problems;
}

}  // namespace rondo
