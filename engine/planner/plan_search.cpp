#include "engine/planner/plan_search.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <string>

#include "engine/base/text.h"
#include "engine/model/large/divisors.h"
#include "engine/model/large/layer_activations.h"
#include "engine/model/large/stage_memory.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr std::int64_t kMaxSearchedMicroBatch = 32, kMaxSearchedChunks = 8;
/// Context parallelism is searched for sequences of more than twice this length, and leaves each rank this
/// much.
constexpr std::int64_t kMinContextTokens = 4096;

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
/// place of one. The parts of a mixture of experts may lack up to three layers, as they do in DeepSeek-V3.
bool hasEvenParts(const LanguageModel& model, const ParallelPlan& plan) {
    const std::int64_t missing = (plan.parts() - model.layers % plan.parts()) % plan.parts();
    return missing == 0 || (model.layers + 2) % plan.parts() == 0 ||
           (model.parts.experts.count > 0 && missing <= 3);
}

std::int64_t maxSearchedTensorRanks(const PlanRequest& request) {
    return std::max(request.model.kvHeads, request.gpu.perMachine);
}

bool searchesContext(const PlanRequest& request) {
    const bool namesOnePlan = request.tensor && request.pipeline && request.microBatch &&
                              (request.chunks || request.pipeline == 1) && request.zero && request.recompute;
    return !request.context && !namesOnePlan;
}

/// Makes the choices one after the other: t, c, p, e, b, v, and then ZeRO and recomputation.
class PlanSearch {
  public:
    PlanSearch(const PlanRequest& request, const PlanFieldNames& names) : request_(request), names_(names) {}

    Result<PlanCandidates> run() {
        for (const std::int64_t tensor : triedDegrees(request_.tensor, divisorsOf(request_.devices)))
            chooseTensor({.tensor = tensor});
        if (plans_.empty()) return failures_.rbegin()->second;
        return PlanCandidates{std::move(plans_), rejectedChoices()};
    }

  private:
    /// In the order of the checks.
    enum class Rule { Heads, Context, Layers, Devices, Batch, ShardGroup, Experts, MicroBatch, Chunks };

    void reject(Rule rule, std::int64_t value, Problem problem) {
        // The fewest replicas allow the most batch sizes, and a real pipeline explains the chunks best.
        std::set<std::int64_t>& values = rejected_[rule];
        if (values.empty() || (rule == Rule::Batch && value < *values.begin()) ||
            (rule == Rule::Chunks && *values.rbegin() == 1))
            failures_.insert_or_assign(rule, std::move(problem));
        values.insert(value);
    }

    /// The libraries that quantise and offload are used without model parallelism.
    PlanValues triedDegrees(std::optional<std::int64_t> fixed, const PlanValues& valid) const {
        return fixed ? PlanValues{*fixed} : needsPyTorch(options_) ? PlanValues{1} : valid;
    }

    void chooseTensor(const ParallelPlan& plan) {
        if (auto problem = tensorProblem(request_.model, plan.tensor, options_, request_.devices, names_))
            return reject(Rule::Heads, plan.tensor, std::move(*problem));
        if (!request_.tensor && plan.tensor > maxSearchedTensorRanks(request_)) return;
        const PlanValues valid = divisorsOf(request_.devices / plan.tensor);
        if (!searchesContext(request_))
            return chooseContext({.tensor = plan.tensor, .context = request_.context.value_or(1)}, valid);
        for (const std::int64_t context : triedDegrees({}, contexts_))
            if (std::ranges::binary_search(valid, context))
                chooseContext({.tensor = plan.tensor, .context = context}, valid);
    }

    void chooseContext(ParallelPlan plan, const PlanValues& valid) {
        const std::int64_t groups = request_.devices / plan.tensor;
        auto problem = contextProblem(request_.model, plan.context, names_);
        if (!problem && groups % plan.context != 0)
            problem = doesNotDivide(names_.context, plan.context, groupsText(groups, plan.tensor, 1), valid);
        if (problem) return reject(Rule::Context, plan.tensor, *std::move(problem));
        const PlanValues stages = divisorsOf(groups / plan.context);
        for (const std::int64_t pipeline : triedDegrees(request_.pipeline, stages)) {
            plan.pipeline = pipeline;
            choosePipeline(plan, stages);
        }
    }

    static std::string groupsText(std::int64_t groups, std::int64_t tensor, std::int64_t context) {
        if (tensor * context == 1) return "the " + counted(groups, "GPU");
        return "the " + counted(groups, "group") + " of " +
               (context == 1 ? counted(tensor, "tensor rank")
                             : std::to_string(tensor * context) + " tensor and context ranks");
    }

    void choosePipeline(ParallelPlan plan, PlanValues stages) {
        if (auto problem = pipelineProblem(request_.model, plan.pipeline, names_))
            return reject(Rule::Layers, plan.pipeline, std::move(*problem));
        const std::int64_t groups = request_.devices / plan.tensor / plan.context;
        if (groups % plan.pipeline != 0) {
            std::erase_if(stages, [&](std::int64_t count) { return count > request_.model.layers; });
            return reject(Rule::Devices, plan.tensor,
                          doesNotDivide(names_.pipeline, plan.pipeline,
                                        groupsText(groups, plan.tensor, plan.context), stages));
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
        if (plan.shardGroup == plan.weightReplicas()) plan.shardGroup = 0;
        chooseExperts(plan);
    }

    void chooseExperts(ParallelPlan plan) {
        if (request_.expert || !hasExperts_ || needsPyTorch(options_)) {
            plan.expert = request_.expert.value_or(1);
            if (auto problem = expertProblem(request_.model, plan, names_))
                return reject(Rule::Experts, plan.pipeline, *std::move(problem));
            return chooseMicroBatch(plan);
        }
        const PlanValues valid = divisorsOf(std::gcd(request_.model.parts.experts.count, plan.stageGpus()));
        for (auto expert = valid.rbegin(); expert != valid.rend(); ++expert) {
            plan.expert = *expert;
            if (expert != valid.rbegin() && !weightsCouldFit(plan)) return;
            chooseMicroBatch(plan);
        }
    }

    /// False if the weights of one layer, or in a pipeline those of the last stage, exceed the memory.
    bool weightsCouldFit(const ParallelPlan& plan) {
        run_.plan = plan;
        const LocalParameters held = plan.pipeline == 1 ? run_.parametersOfLayer({.experts = true})
                                                        : run_.parametersOfStage(plan.pipeline - 1);
        return held.total() * kHalfBytes < run_.gpu.memoryBytes;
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
        plan.layers = options_;
        plan.layers.imbalance = plan.expert > 1 ? request_.imbalance.value_or(1) : 1;
        if (plan.tensor > request_.model.kvHeads) plan.layers.framework = Framework::Megatron;
        // A single replica has nothing to shard, and a pipeline gains nothing from the stages above 1.
        const bool replicated = plan.weightReplicas() > 1 || (plan.expert > 1 && plan.expertReplicas() > 1);
        const std::int64_t firstStage = plan.shardGroup > 0 || (options_.offload && replicated) ? 1 : 0;
        const std::int64_t lastStage = !replicated                                       ? 0
                                       : plan.pipeline > 1 || plan.weightReplicas() == 1 ? 1
                                                                                         : 3;
        for (const auto recompute : {Recomputation::None, Recomputation::Selective, Recomputation::Full}) {
            if (recompute != request_.recompute.value_or(recompute)) continue;
            plan.layers.recompute = recompute;
            for (plan.zero = request_.zero.value_or(firstStage);
                 plan.zero <= request_.zero.value_or(lastStage); ++plan.zero)
                add(plan);
        }
    }

    void add(ParallelPlan plan) {
        const bool published = isPlannedAsPublished(request_.model);
        if (!request_.gradientBits)
            plan.layers.fp32Gradients = plan.fusesKernels() && plan.zero < 2 && !published;
        const Recomputation recompute = plan.layers.recompute;
        // PyTorch and Transformers have a switch only for recomputing whole layers.
        if (recompute == Recomputation::Selective && !request_.recompute)
            if (const LayerActivations bytes(request_.model, plan);
                bytes.kept == bytes.layer || !plan.fusesKernels())
                return;
        // The published GPT runs with full recomputation had no sequence parallelism.
        if (recompute == Recomputation::Full && !request_.sequenceParallel && published) {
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
        const std::string heads = counted(model.heads, "attention head");
        const std::string keyValueRule = model.kvHeads == model.heads
                                             ? ""
                                             : " It must also divide the " +
                                                   counted(model.kvHeads, "key-value head") +
                                                   ", or in Megatron-LM be a multiple of them.";
        add(Rule::Heads, "t",
            "The tensor-parallel degree must divide the " + heads + " and the MLP width." + keyValueRule);
        add(Rule::Context, "t", "The tensor and context ranks together must divide the number of GPUs.");
        add(Rule::Layers, "p",
            "There would be more pipeline stages than the " + counted(model.layers, "layer") + ".");
        add(Rule::Batch, "d",
            "The global batch of " + counted(request_.batch, "sequence") +
                " cannot be divided evenly among these replicas.");
        add(Rule::ShardGroup, "d", "The shard group must divide the replicas.");
        add(Rule::Experts, "p", "The expert-parallel degree must divide the GPUs of a stage.");
        add(Rule::MicroBatch, "d",
            "The micro-batch size must divide each replica's batch into at most " +
                counted(RunLimits::microBatches, "micro-batch") + ".");
        add(Rule::Chunks, "p", "Interleaving needs at least 2 stages and a layer for each chunk.");
        return choices;
    }

    const PlanRequest& request_;
    const PlanFieldNames& names_;
    const PlanValues contexts_ =
        searchesContext(request_) ? searchedContextRanks(request_.model) : PlanValues();
    const LayerOptions options_ = layerOptionsOf(request_);
    const bool hasExperts_ = request_.model.hasExperts();
    LargeRun run_ = largeRunOf(request_, {});
    std::vector<ParallelPlan> plans_;
    std::map<Rule, std::set<std::int64_t>> rejected_;
    std::map<Rule, Problem> failures_;  ///< one for each rule
};

}  // namespace

std::vector<std::int64_t> searchedTensorRanks(const PlanRequest& request) {
    PlanValues ranks = divisorsOf(request.model.heads);
    std::erase_if(ranks, [&](std::int64_t tensor) {
        return tensor > maxSearchedTensorRanks(request) ||
               tensorProblem(request.model, tensor, layerOptionsOf(request), 0, {});
    });
    return ranks;
}

std::vector<std::int64_t> searchedContextRanks(const LanguageModel& model) {
    if (model.sequence <= 2 * kMinContextTokens) return {1};
    PlanValues ranks = divisorsOf(model.sequence);
    std::erase_if(ranks, [&](std::int64_t context) {
        return context * kMinContextTokens > model.sequence || contextProblem(model, context, {});
    });
    return ranks;
}

Result<PlanCandidates> searchPlans(const PlanRequest& request, const PlanFieldNames& names) {
    return PlanSearch(request, names).run();
}

std::optional<ParallelPlan> anyFittingPlan(const PlanRequest& request) {
    const auto found = searchPlans(request, {});
    if (!found) return std::nullopt;
    LargeRun run = largeRunOf(request, {});
    for (const ParallelPlan& plan : found->plans) {
        run.plan = plan;
        if (fitsInMemory(run)) return plan;
    }
    return std::nullopt;
}

}  // namespace rondo
