#include "engine/estimate/scale/plan_rules.h"

#include <algorithm>
#include <numeric>
#include <string>

#include "engine/base/text.h"
#include "engine/estimate/scale/divisors.h"
#include "engine/settings/spec/spec_visitor.h"

namespace rondo {

Problems shapeProblems(const LanguageModel& model, const PlanFieldNames& names) {
    if (!model.parts.headSize && model.width % model.heads != 0)
        return {doesNotDivide(names.heads, model.heads, "the width of " + std::to_string(model.width),
                              divisorsOf(model.width))};
    if (model.heads % model.kvHeads != 0)
        return {doesNotDivide(names.kvHeads, model.kvHeads, "the " + counted(model.heads, "attention head"),
                              divisorsOf(model.heads))};
    return {};
}

std::optional<Problem> tensorProblem(const LanguageModel& model, std::int64_t tensor, std::int64_t devices,
                                     const PlanFieldNames& names) {
    const auto refuse = [&](const std::string& what) {
        const std::int64_t common =
            std::gcd(std::gcd(model.heads, model.kvHeads), std::gcd(model.mlpWidth, devices));
        return doesNotDivide(names.tensor, tensor, what, divisorsOf(common));
    };
    if (model.heads % tensor != 0) return refuse("the " + counted(model.heads, "attention head"));
    if (model.kvHeads % tensor != 0) return refuse("the " + counted(model.kvHeads, "key-value head"));
    if (model.mlpWidth % tensor != 0) return refuse("the MLP width of " + std::to_string(model.mlpWidth));
    if (devices % tensor != 0) return refuse("the " + counted(devices, "GPU"));
    return std::nullopt;
}

std::optional<Problem> pipelineProblem(const LanguageModel& model, std::int64_t pipeline,
                                       const PlanFieldNames& names) {
    if (pipeline <= model.layers) return std::nullopt;
    return Problem{std::string(names.pipeline), counted(pipeline, "stage") + " are more than the model's " +
                                                    counted(model.layers, "layer") + "; use at most " +
                                                    std::to_string(model.layers)};
}

std::optional<Problem> shardGroupProblem(const ParallelPlan& plan, const PlanFieldNames& names) {
    if (plan.shardGroup == 0 || plan.data % plan.shardGroup == 0) return std::nullopt;
    return doesNotDivide(names.shardGroup, plan.shardGroup, "the " + counted(plan.data, "replica"),
                         divisorsOf(plan.data));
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
    Problems problems;
    if (auto problem = tensorProblem(model, plan.tensor, 0, names)) problems.push_back(std::move(*problem));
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
