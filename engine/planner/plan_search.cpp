#include "engine/planner/plan_search.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "engine/config/spec_visitor.h"
#include "engine/core/text.h"
#include "engine/scale/divisors.h"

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
    enum class Rule { Heads, Layers, Devices, Batch, MicroBatch, Chunks };

    void reject(Rule rule, std::int64_t value, Problem problem) {
        rejected_[rule].insert(value);
        failures_.try_emplace(rule, std::move(problem));
    }

    void chooseTensor(const ParallelPlan& plan) {
        if (auto problem = tensorProblem(request_.model, plan.tensor, names_))
            return reject(Rule::Heads, plan.tensor, std::move(*problem));
        if (request_.devices % plan.tensor != 0) {
            PlanValues valid = validTensorDegrees(request_.model);
            std::erase_if(valid, [&](std::int64_t tensor) { return request_.devices % tensor != 0; });
            return rejectForDevices(names_.tensor, plan.tensor, "the " + counted(request_.devices, "GPU"),
                                    valid);
        }
        const PlanValues stages = divisorsOf(request_.devices / plan.tensor);
        for (const std::int64_t pipeline : request_.pipeline ? PlanValues{*request_.pipeline} : stages)
            choosePipeline({.tensor = plan.tensor, .pipeline = pipeline}, stages);
    }

    void rejectForDevices(std::string_view where, std::int64_t value, const std::string& what,
                          const PlanValues& valid) {
        failures_.try_emplace(Rule::Devices,
                              Problem{std::string(where), std::to_string(value) + " does not divide " + what +
                                                              nearestValidText(value, valid)});
    }

    void choosePipeline(ParallelPlan plan, PlanValues stages) {
        if (auto problem = pipelineProblem(request_.model, plan.pipeline, names_))
            return reject(Rule::Layers, plan.pipeline, std::move(*problem));
        const std::int64_t groups = request_.devices / plan.tensor;
        if (groups % plan.pipeline != 0) {
            std::erase_if(stages, [&](std::int64_t count) { return count > request_.model.layers; });
            return rejectForDevices(names_.pipeline, plan.pipeline,
                                    plan.tensor == 1 ? "the " + counted(groups, "GPU")
                                                     : "the " + counted(groups, "group") + " of " +
                                                           counted(plan.tensor, "tensor rank"),
                                    stages);
        }
        plan.data = groups / plan.pipeline;
        if (request_.batch % plan.data != 0)
            return reject(
                Rule::Batch, plan.data,
                {std::string(names_.batch), std::to_string(request_.batch) + " cannot be divided among " +
                                                counted(plan.data, "replica") +
                                                nearestMultiplesText(request_.batch, plan.data)});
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
            if (!request_.chunks && plan.chunks > 1 && !hasEvenParts(request_.model, plan)) continue;
            auto problem = chunksProblem(request_.model, plan, names_);
            if (!problem)
                chooseMemorySavings(plan);
            else if (request_.chunks)
                reject(Rule::Chunks, plan.pipeline, std::move(*problem));
        }
    }

    void chooseMemorySavings(ParallelPlan plan) {
        const bool flash =
            request_.flashAttention.value_or(request_.model.family == LanguageModel::Family::Llama);
        // A single replica has nothing to shard, and a pipeline gains nothing from the stages above 1.
        const std::int64_t lastStage = plan.data == 1 ? 0 : plan.pipeline > 1 ? 1 : 3;
        for (const auto recompute : {Recomputation::None, Recomputation::Selective, Recomputation::Full}) {
            if (request_.recompute ? recompute != *request_.recompute
                                   : flash && recompute == Recomputation::Selective)
                continue;
            plan.layers = {
                .recompute = recompute,
                .sequenceParallel = request_.sequenceParallel.value_or(recompute != Recomputation::Full),
                .flashAttention = flash,
                .fp32Gradients = request_.fp32Gradients,
                .reshardAfterForward = request_.reshardAfterForward};
            for (plan.zero = request_.zero.value_or(0); plan.zero <= request_.zero.value_or(lastStage);
                 ++plan.zero)
                plans_.push_back(plan);
        }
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
        add(Rule::MicroBatch, "d", "The micro-batch size does not suit each replica's part of the batch.");
        add(Rule::Chunks, "p",
            "Interleaving needs at least 2 stages, a layer for each chunk, and a number of micro-batches "
            "that is a multiple of p.");
        return choices;
    }

    const PlanRequest& request_;
    const PlanFieldNames& names_;
    std::vector<ParallelPlan> plans_;
    std::map<Rule, std::set<std::int64_t>> rejected_;
    std::map<Rule, Problem> failures_;  ///< the first of each rule
};

}  // namespace

Result<PlanCandidates> searchPlans(const PlanRequest& request, const PlanFieldNames& names) {
    return PlanSearch(request, names).run();
}

}  // namespace rondo
