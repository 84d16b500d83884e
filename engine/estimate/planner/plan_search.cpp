#include "engine/estimate/planner/plan_search.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "engine/base/text.h"
#include "engine/estimate/scale/divisors.h"
#include "engine/estimate/scale/layer_activations.h"
#include "engine/estimate/scale/stage_memory.h"
#include "engine/settings/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr std::int64_t kMaxSearchedMicroBatch = 32, kMaxSearchedChunks = 8;

using PlanValues = std::vector<std::int64_t>;

std::string listedValues(std::string_view symbol, const std::set<std::int64_t>& values) {
    constexpr std::size_t kMaxListed = 5;
    std::string text = std::string(symbol) + " = ";
    for (std::size_t listed = 0; const std::int64_t value : values) {
        if (listed == kMaxListed) return text + " and " + std::to_string(values.size() - listed) + " more";
        if (listed++ > 0) text += ", ";
        text += std::to_string(value);
    }
    return text;
}

/// True if all parts have equally many layers, where the embedding and the output layer may each take the
/// place of one.
bool hasEvenParts(const LanguageModel& model, const ParallelPlan& plan) {
    return model.layers % plan.parts() == 0 || (model.layers + 2) % plan.parts() == 0;
}

/// Makes the choices one after the other: t, p, b, v, and then ZeRO and recomputation.
class PlanSearch {
  public:
    PlanSearch(const PlanRequest& request, const PlanFieldNames& names) : request_(request), names_(names) {}

    Result<PlanCandidates> run() {
        for (const std::int64_t tensor :
             request_.tensor ? PlanValues{*request_.tensor} : divisorsOf(request_.devices))
            chooseTensor({.tensor = tensor});
        if (plans_.empty()) return failures_.rbegin()->second;
        return PlanCandidates{std::move(plans_), rejectedChoices()};
    }

  private:
    /// In the order of the checks.
    enum class Rule { Heads, Layers, Devices, Batch, ShardGroup, MicroBatch, Chunks };

    void reject(Rule rule, std::int64_t value, Problem problem) {
        // The fewest replicas allow the most batch sizes, and a real pipeline explains the chunks best.
        std::set<std::int64_t>& values = rejected_[rule];
        if (values.empty() || (rule == Rule::Batch && value < *values.begin()) ||
            (rule == Rule::Chunks && *values.rbegin() == 1))
            failures_.insert_or_assign(rule, std::move(problem));
        values.insert(value);
    }

    void chooseTensor(const ParallelPlan& plan) {
        if (auto problem = tensorProblem(request_.model, plan.tensor, request_.devices, names_))
            return reject(Rule::Heads, plan.tensor, std::move(*problem));
        const PlanValues stages = divisorsOf(request_.devices / plan.tensor);
        for (const std::int64_t pipeline : request_.pipeline ? PlanValues{*request_.pipeline} : stages)
            choosePipeline({.tensor = plan.tensor, .pipeline = pipeline}, stages);
    }

    void choosePipeline(ParallelPlan plan, PlanValues stages) {
        if (auto problem = pipelineProblem(request_.model, plan.pipeline, names_))
            return reject(Rule::Layers, plan.pipeline, std::move(*problem));
        const std::int64_t groups = request_.devices / plan.tensor;
        if (groups % plan.pipeline != 0) {
            std::erase_if(stages, [&](std::int64_t count) { return count > request_.model.layers; });
            const std::string what =
                plan.tensor == 1 ? counted(groups, "GPU")
                                 : counted(groups, "group") + " of " + counted(plan.tensor, "tensor rank");
            return reject(Rule::Devices, plan.tensor,
                          doesNotDivide(names_.pipeline, plan.pipeline, "the " + what, stages));
        }
        plan.data = groups / plan.pipeline;
        if (request_.batch % plan.data != 0)
            return reject(
                Rule::Batch, plan.data,
                {std::string(names_.batch), std::to_string(request_.batch) + " cannot be divided among " +
                                                counted(plan.data, "replica") +
                                                nearestMultiplesText(request_.batch, plan.data)});
        plan.shardGroup = request_.shardGroup.value_or(0);
        if (auto problem = shardGroupProblem(plan, names_))
            return reject(Rule::ShardGroup, plan.data, std::move(*problem));
        if (plan.shardGroup == plan.data) plan.shardGroup = 0;
        chooseMicroBatch(plan);
    }

    void chooseMicroBatch(ParallelPlan plan) {
        const std::int64_t perReplica = request_.batch / plan.data;
        PlanValues valid = divisorsOf(perReplica);
        std::erase_if(valid, [&](std::int64_t size) { return perReplica / size > RunLimits::microBatches; });
        if (const auto fixed = request_.microBatch; fixed && !std::ranges::binary_search(valid, *fixed)) {
            const std::string batch = "each replica's " + counted(perReplica, "sequence");
            const std::string why = perReplica % *fixed != 0
                                        ? " does not divide " + batch
                                        : " splits " + batch + " into more than " +
                                              counted(RunLimits::microBatches, "micro-batch");
            return reject(Rule::MicroBatch, plan.data,
                          {std::string(names_.microBatch),
                           std::to_string(*fixed) + why + nearestValidText(*fixed, valid)});
        }
        for (const std::int64_t size : valid) {
            if (request_.microBatch ? size != *request_.microBatch
                                    : size > std::max(kMaxSearchedMicroBatch, valid.front()))
                continue;
            plan.microBatch = size;
            plan.microBatches = perReplica / size;
            chooseChunks(plan);
        }
    }

    void chooseChunks(ParallelPlan plan) {
        for (plan.chunks = request_.chunks.value_or(1);
             plan.chunks <= request_.chunks.value_or(kMaxSearchedChunks); ++plan.chunks) {
            const bool regular = hasEvenParts(request_.model, plan) && plan.microBatches % plan.pipeline == 0;
            if (!request_.chunks && plan.chunks > 1 && !regular) continue;
            auto problem = chunksProblem(request_.model, plan, names_);
            if (!problem)
                chooseMemorySavings(plan);
            else if (request_.chunks)
                reject(Rule::Chunks, plan.pipeline, std::move(*problem));
        }
    }

    void chooseMemorySavings(ParallelPlan plan) {
        plan.layers = {.sequenceParallel = request_.sequenceParallel.value_or(true),
                       .flashAttention = request_.flashAttention.value_or(!request_.model.isGpt()),
                       .fp32Gradients = request_.fp32Gradients,
                       .reshardAfterForward = request_.reshardAfterForward,
                       .framework = request_.framework,
                       .overlapGradients = request_.overlapGradients};
        // A single replica has nothing to shard, and a pipeline gains nothing from the stages above 1.
        const std::int64_t firstStage = plan.shardGroup > 0 ? 1 : 0, lastStage = plan.data == 1      ? 0
                                                                                 : plan.pipeline > 1 ? 1
                                                                                                     : 3;
        for (const auto recompute : {Recomputation::None, Recomputation::Selective, Recomputation::Full}) {
            if (recompute != request_.recompute.value_or(recompute)) continue;
            plan.layers.recompute = recompute;
            for (plan.zero = request_.zero.value_or(firstStage);
                 plan.zero <= request_.zero.value_or(lastStage); ++plan.zero)
                add(plan);
        }
    }

    void add(const ParallelPlan& plan) {
        const Recomputation recompute = plan.layers.recompute;
        if (recompute == Recomputation::Selective && !request_.recompute)
            if (const LayerActivations bytes(request_.model, plan); bytes.kept == bytes.layer) return;
        // The published GPT runs with full recomputation had no sequence parallelism.
        if (recompute == Recomputation::Full && !request_.sequenceParallel && request_.model.isGpt()) {
            run_.plan = plan;
            run_.plan.layers.sequenceParallel = false;
            if (fitsInMemory(run_)) return plans_.push_back(run_.plan);
        }
        plans_.push_back(plan);
    }

    std::vector<RejectedChoice> rejectedChoices() const {
        const LanguageModel& model = request_.model;
        std::vector<RejectedChoice> choices;
        const auto add = [&](Rule rule, std::string_view symbol, std::string reason) {
            if (const auto values = rejected_.find(rule); values != rejected_.end())
                choices.push_back({listedValues(symbol, values->second), std::move(reason)});
        };
        const std::string heads = model.kvHeads < model.heads ? counted(model.kvHeads, "key-value head")
                                                              : counted(model.heads, "attention head");
        add(Rule::Heads, "t", "The tensor-parallel degree must divide the " + heads + " and the MLP width.");
        add(Rule::Layers, "p",
            "There would be more pipeline stages than the " + counted(model.layers, "layer") + ".");
        add(Rule::Batch, "d",
            "The global batch of " + counted(request_.batch, "sequence") +
                " cannot be divided evenly among these replicas.");
        add(Rule::ShardGroup, "d", "The shard group must divide the replicas.");
        add(Rule::MicroBatch, "d",
            "The micro-batch size must divide each replica's batch into at most " +
                counted(RunLimits::microBatches, "micro-batch") + ".");
        add(Rule::Chunks, "p", "Interleaving needs at least 2 stages and a layer for each chunk.");
        return choices;
    }

    const PlanRequest& request_;
    const PlanFieldNames& names_;
    LargeRun run_ = largeRunOf(request_, {});
    std::vector<ParallelPlan> plans_;
    std::map<Rule, std::set<std::int64_t>> rejected_;
    std::map<Rule, Problem> failures_;  ///< one for each rule
};

}  // namespace

Result<PlanCandidates> searchPlans(const PlanRequest& request, const PlanFieldNames& names) {
    return PlanSearch(request, names).run();
}

}  // namespace rondo
