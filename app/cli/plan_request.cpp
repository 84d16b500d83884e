#include "app/cli/plan_request.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/model/named_models.h"
#include "engine/planner/leaner_training.h"
#include "engine/planner/model_config.h"
#include "engine/planner/model_parts.h"
#include "engine/planner/plan_advice.h"
#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_text.h"

namespace rondo::cli {

namespace {

constexpr PlanFieldNames kPlanFlags{.heads = "--heads",
                                    .kvHeads = "--kv-heads",
                                    .devices = "--devices",
                                    .batch = "--batch",
                                    .tensor = "--tp",
                                    .pipeline = "--pp",
                                    .microBatch = "--micro-batch",
                                    .chunks = "--chunks",
                                    .zero = "--zero",
                                    .shardGroup = "--shard-group",
                                    .context = "--cp",
                                    .expert = "--ep",
                                    .parts = "--part",
                                    .lora = "--lora",
                                    .loraTargets = "--lora-targets",
                                    .weightBits = "--weight-bits",
                                    .optimizerBits = "--optimizer-bits"};

/// The option for a problem's place, which may be a key of the settings.
std::string planFlagOf(std::string where) {
    if (where.starts_with("--")) return where;
    if (where == "gpu.machine_gbit_per_s") return "--machine-gbit";
    if (where == "gpu.per_machine") return "--devices-per-machine";
    where.erase(0, where.find('.') + 1);
    std::ranges::replace(where, '_', '-');
    return "--" + where;
}

std::size_t indexOfName(const char* flag, const std::string& given, std::span<const std::string_view> names) {
    std::string expected;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (sameName(names[i], given)) return i;
        expected.append(i == 0 ? "" : i + 1 < names.size() ? ", " : " or ").append(names[i]);
    }
    throw BadInput(Problem{flag, '"' + given + "\", expected " + expected});
}

std::optional<bool> switchOf(const char* flag, const std::string& given) {
    return given.empty() ? std::nullopt : std::optional(indexOfName(flag, given, nameList("off", "on")) == 1);
}

GpuKind gpuKindOf(std::string name) {
    if (sameName(name, "a100") || sameName(name, "h100")) name += "-80gb";
    if (sameName(name, "v100")) name += "-32gb";
    if (sameName(name, "rtx-a6000")) name = "a6000";
    if (name == "3090" || name == "4090" || name == "5090") name.insert(0, "rtx");
    if (sameName(name, "h200-141gb") || sameName(name, "b200-180gb")) name.resize(4);
    return static_cast<GpuKind>(indexOfName("--device", name, namesOf(GpuKind{})));
}

ImportedModel namedOrImportedModel(const std::string& name) {
    if (const NamedModel* named = findNamedModel(name)) return {named->model, {}};
    if (std::error_code unknown; std::filesystem::exists(name, unknown))
        return valueOrThrow(readModelConfig(name));
    std::string known;
    for (const NamedModel& named : namedModels()) known.append(known.empty() ? "" : ", ").append(named.name);
    throw BadInput(Problem{"--model", '"' + name + "\" is neither a config.json nor one of " + known});
}

/// The start of a model that is given by its shape.
ImportedModel blankModel(const PlanOptions& options) {
    const bool llama =
        !options.family.empty() && indexOfName("--family", options.family, nameList("gpt", "llama")) == 1;
    Problems missing;
    for (const auto& [flag, given] : {std::pair{"--layers", options.layers.has_value()},
                                      {"--width", options.width.has_value()},
                                      {"--heads", options.heads.has_value()},
                                      {"--mlp-width", !llama || options.mlpWidth}})
        if (!given)
            missing.push_back({flag, "missing; give the model's shape, or choose a model with --model"});
    if (!missing.empty()) throw BadInput(std::move(missing));
    return {{.parts = llama ? DecoderParts() : gptParts(),
             .heads = *options.heads,
             .kvHeads = *options.heads,
             .sequence = 2048,
             .vocabulary = llama ? 32'000 : 50'257,
             .tiedEmbeddings = !llama},
            {}};
}

ImportedModel modelOfOptions(const PlanOptions& options) {
    ImportedModel imported =
        options.model.empty() ? blankModel(options) : namedOrImportedModel(options.model);
    LanguageModel& model = imported.model;
    const bool gpt = model.isGpt();
    if (gpt && options.kvHeads)
        throw BadInput(Problem{"--kv-heads", "a GPT has no grouped-query attention; use --family llama"});
    if (options.sequence) std::erase(imported.notes, imported.sequenceNote);
    model.layers = options.layers.value_or(model.layers);
    model.width = options.width.value_or(model.width);
    const bool grouped = model.kvHeads < model.heads;
    model.heads = options.heads.value_or(model.heads);
    model.kvHeads = options.kvHeads.value_or(grouped ? model.kvHeads : model.heads);
    model.mlpWidth = options.mlpWidth.value_or(gpt && options.width ? 4 * model.width : model.mlpWidth);
    if (options.mlpWidth && model.hasExperts())
        imported.notes.emplace_back(
            "--mlp-width changes only dense layers. For the experts, use --part experts.width=N.");
    model.sequence = options.sequence.value_or(model.sequence);
    model.vocabulary = options.vocabulary.value_or(model.vocabulary);
    model.tiedEmbeddings = model.tiedEmbeddings || options.tiedEmbeddings;
    const auto changed = withParts(model, options.parts);
    if (!changed) throw BadInput(Problem{"--part", changed.error()});
    model = *changed;
    if (model.parts.positions > 0 && model.positions() > model.parts.positions)
        imported.notes.emplace_back("The table of learned positions is extended to the sequence length.");
    return imported;
}

std::optional<double> tokenBudgetOf(const PlanOptions& options) {
    if (options.tokens.empty()) {
        if (options.price) throw BadInput(Problem{"--price", "the cost needs a token budget; add --tokens"});
        return std::nullopt;
    }
    const TypedNumber number = typedNumber(withoutCountSuffix(options.tokens), true);
    if (!number.sure())
        throw BadInput(
            Problem{"--tokens", '"' + options.tokens + "\", expected a number such as 300B or 1.4e12"});
    return number.value();
}

}  // namespace

PlannedTraining planFromOptions(const PlanOptions& options) {
    ImportedModel imported = modelOfOptions(options);
    PlanRequest request{.model = imported.model,
                        .gpu = {gpuKindOf(options.device), options.tflops, options.memoryGbPerS,
                                options.nvlinkGbPerS, options.machineGbit, options.devicesPerMachine},
                        .memoryGb = options.memoryGb,
                        .devices = options.devices,
                        .batch = options.batch.value_or(
                            8 * std::clamp<std::int64_t>(options.devices, 1, kMaxPlannedBatch / 8)),
                        .tensor = options.tensor,
                        .pipeline = options.pipeline,
                        .microBatch = options.microBatch,
                        .chunks = options.chunks,
                        .zero = options.zero,
                        .sequenceParallel = switchOf("--sequence-parallel", options.sequenceParallel),
                        .flashAttention = switchOf("--flash-attention", options.flashAttention),
                        .gradientBits = options.fp32Gradients ? 32 : options.gradientBits,
                        .reshardAfterForward = !options.keepGathered,
                        .overlapGradients = switchOf("--overlap-gradients", options.overlapGradients),
                        .shardGroup = options.shardGroup,
                        .tokens = tokenBudgetOf(options),
                        .price = options.price,
                        .context = options.context,
                        .expert = options.expert,
                        .loraRank = options.lora,
                        .imbalance = options.imbalance,
                        .weightBits = options.weightBits,
                        .optimizerBits = options.optimizerBits,
                        .offload = options.offload};
    if (!options.loraTargets.empty())
        request.loraTargets = static_cast<LoraTargets>(
            indexOfName("--lora-targets", options.loraTargets, namesOf(LoraTargets{})));
    if (!options.framework.empty())
        request.framework =
            static_cast<Framework>(indexOfName("--framework", options.framework, namesOf(Framework{})));
    if (!options.recompute.empty())
        request.recompute = static_cast<Recomputation>(
            indexOfName("--recompute", options.recompute, namesOf(Recomputation{})));

    auto list = planTraining(request, kPlanFlags);
    if (list) {
        std::ranges::move(assumptionsOf(request), std::back_inserter(imported.notes));
        if (std::string advice = adviceIfAllAreTight(request, *list); !advice.empty())
            imported.notes.push_back(std::move(advice));
        if (std::string hint = hybridShardingHint(request, *list); !hint.empty())
            imported.notes.push_back(hint + " See --shard-group.");
        return {request, std::move(imported.notes), std::move(list).value()};
    }
    Problems problems = list.problems();
    for (Problem& problem : problems) problem.where = planFlagOf(problem.where);
    throw BadInput(std::move(problems));
}

}  // namespace rondo::cli
