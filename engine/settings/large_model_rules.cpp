#include "engine/settings/large_model_rules.h"

#include <algorithm>
#include <iterator>

#include "engine/base/clock.h"
#include "engine/base/text.h"
#include "engine/model/large/divisors.h"
#include "engine/model/large/plan_estimate.h"
#include "engine/model/large/plan_rules.h"
#include "engine/spec/spec_visitor.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

constexpr PlanFieldNames kPlanSettings{.heads = "model.heads",
                                       .kvHeads = "model.kv_heads",
                                       .devices = "algorithm.data",
                                       .batch = "algorithm.micro_batches",
                                       .tensor = "algorithm.tensor",
                                       .pipeline = "workers",
                                       .microBatch = "algorithm.micro_batches",
                                       .chunks = "algorithm.chunks",
                                       .zero = "algorithm.zero",
                                       .shardGroup = "algorithm.shard_group",
                                       .context = "algorithm.context",
                                       .expert = "algorithm.expert",
                                       .parts = "model",
                                       .lora = "algorithm.lora_rank",
                                       .loraTargets = "algorithm.lora_targets",
                                       .weightBits = "algorithm.weight_bits",
                                       .optimizerBits = "algorithm.optimizer_bits"};

void addProblems(RuleCheck& check, Problems problems) {
    std::ranges::move(problems, std::back_inserter(check.problems));
}

/// A GPT or Llama has neither weights nor data, whatever the strategy.
void checkShapeOnly(const RunSpec& spec, RuleCheck& check) {
    const std::string model = "model.kind " + std::string(nameOf(spec.model));
    check.require(spec.weights.modelled, "model.weights", model,
                  " is simulated at its real size, but never trained; use shape_only");
    check.require(spec.runOn == RunOn::Virtual, "run_on", model,
                  " has no weights to compute with; use simulated");
    check.require(!spec.weights.megabytes, "model.megabytes", "the size of ", model,
                  " follows from its shape; remove it");
    check.require(!serves(spec), "task", "serving ", model,
                  " would need token-by-token generation and a KV cache, which are not modelled; use train");
    check.require(!traitsOf(spec).hasClients(), "algorithm.kind",
                  "federated clients need real weights, which ", model,
                  " does not have; use another strategy, such as large_model");
    check.require(!spec.stop.epochs, "stop.epochs", model,
                  " reads no dataset, so it has no epochs; use stop.steps");
    check.require(std::holds_alternative<IidSplit>(spec.split), "split.kind", model,
                  " reads no dataset that could be split; use iid");
    check.require(spec.quantitySkew == 0, "split.quantity_skew", model,
                  " reads no dataset that could be split; use 0");
    const auto* dgc = std::get_if<DgcCompression>(&spec.compression);
    check.require(!dgc || dgc->warmupEpochs == 0, "compression.warmup_epochs", model,
                  " reads no dataset, so it has no epochs; use 0");
}

void checkOrdinaryStrategy(const ResolvedRun& run, const LanguageModel& model, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    const MeshShape mesh = meshOf(spec);
    check.require(mesh.tensor == 1, "algorithm.kind", spec.algorithm,
                  " cannot slice the layers of model.kind ", spec.model,
                  "; use large_model with algorithm.tensor ", mesh.tensor);
    check.require(mesh.pipeline == 1 || !model.tiedEmbeddings, "algorithm.kind", spec.algorithm,
                  " cannot share a tied embedding between the first and the last stage; use large_model");
    // These limits keep all sums of bytes within 64 bits.
    constexpr std::int64_t kMaxGlobalBatch = 1'000'000;
    constexpr double kMaxValues = 2.5e14;
    check.require(mesh.data * spec.batch <= kMaxGlobalBatch, "batch", "the global batch has ",
                  counted(mesh.data * spec.batch, "sequence"), ", expected at most ", kMaxGlobalBatch);
    auto values = static_cast<double>(model.parameters());
    for (const LayerPlan& layer : run.model().layers)
        values += static_cast<double>(layer.activationElements()) * static_cast<double>(spec.batch);
    check.require(values <= kMaxValues, "algorithm.kind", "with ", spec.algorithm,
                  " a replica would hold more than 1 PB; use a smaller model or batch, or large_model");
}

void checkLargeModelOptions(const RunSpec& spec, RuleCheck& check) {
    check.require(std::holds_alternative<AdamOptimizer>(spec.optimizer), "optimizer.kind",
                  "large_model estimates mixed-precision training with Adam; use adam instead of ",
                  spec.optimizer);
    check.require(std::holds_alternative<NoCompression>(spec.compression), "compression",
                  "large_model does not model compression; use none");
    check.require(!spec.cluster.times.given(), "cluster.times",
                  "large_model computes its times from cluster.gpu; remove them");
    check.require(spec.weights.frozen == 0, "model.frozen", "large_model trains all layers; use 0");
    check.require(!spec.clipNorm, "optimizer.clip_norm", "large_model has no gradients to clip; remove it");
    check.require(spec.batchSplit == BatchSplit::Equal, "batch_split",
                  "all replicas of large_model are identical; use equal");
}

void checkPlan(const RunSpec& spec, const LargeRun& run, RuleCheck& check) {
    const ParallelPlan& plan = run.plan;
    if (spec.batch % plan.microBatches != 0) {
        std::vector<std::int64_t> valid = divisorsOf(spec.batch);
        std::erase_if(valid, [](std::int64_t count) { return count > RunLimits::microBatches; });
        return addProblems(check,
                           {doesNotDivide("algorithm.micro_batches", plan.microBatches,
                                          "a replica's batch of " + counted(spec.batch, "sequence"), valid)});
    }
    addProblems(check, planProblems(run.model, plan, kPlanSettings));
    if (!check.problems.empty()) return;
    const double seconds = estimatePlan(run).stepSeconds();
    check.require(seconds < secondsOf(kLongestRun), "batch", "one step would take about ",
                  roundedNumber(seconds / 86'400, 3),
                  " days, but simulated time ends after 50 days; use a smaller batch or more GPUs");
}

}  // namespace

bool involvesLargeModel(const RunSpec& spec) {
    return languageModelOf(spec.model) || traitsOf(spec).represented;
}

void implyLargeModelSettings(RunSpec& spec, boost::json::value given) {
    if (!languageModelOf(spec.model)) return;
    if (!findSetting(given, "model.weights")) spec.weights.modelled = true;
    if (!findSetting(given, "run_on")) spec.runOn = RunOn::Virtual;
    if (traitsOf(spec).represented && !findSetting(given, "optimizer")) spec.optimizer = AdamOptimizer{};
}

void checkLargeModel(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    const auto model = languageModelOf(spec.model);
    if (!model)
        return check.require(false, "model.kind",
                             "algorithm.kind large_model needs gpt, llama or decoder, not ", spec.model);
    checkShapeOnly(spec, check);
    if (Problems shape = shapeProblems(*model, kPlanSettings); !shape.empty())
        return addProblems(check, std::move(shape));
    if (!traitsOf(spec).represented) return checkOrdinaryStrategy(run, *model, check);
    checkLargeModelOptions(spec, check);
    checkPlan(spec, *largeRunOf(spec), check);
}

}  // namespace rondo
