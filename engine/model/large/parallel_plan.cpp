#include "engine/model/large/parallel_plan.h"

#include <algorithm>
#include <cmath>

namespace rondo {

namespace {

std::int64_t dividedUp(std::int64_t count, std::int64_t ranks) {
    return (count + ranks - 1) / ranks;
}

std::int64_t firstLayerOfPart(const LargeRun& run, std::int64_t part) {
    const std::int64_t parts = run.plan.parts(), fuller = run.model.layers % parts;
    return part * (run.model.layers / parts) +
           std::clamp<std::int64_t>(part - (parts - fuller) / 2, 0, fuller);
}

void countLayersOfPart(const LargeRun& run, std::int64_t part, LayerCounts& counts) {
    run.model.countLayers(firstLayerOfPart(run, part), firstLayerOfPart(run, part + 1), counts);
}

/// Of one whole layer, before the GPUs divide them.
LocalParameters adaptersOfLayer(const LanguageModel& model, const LayerOptions& layers, LayerKind kind) {
    if (layers.loraTargets == LoraTargets::Attention)
        return {layers.loraRank * model.queryValueAdapters(), 0};
    return {layers.loraRank * model.commonAdapters(kind), layers.loraRank * model.routedAdapters(kind)};
}

LocalParameters parametersOfWholeLayer(const LargeRun& run, LayerKind kind) {
    const std::int64_t routed = run.model.routedParameters(kind);
    const LocalParameters adapters = adaptersOfLayer(run.model, run.plan.layers, kind);
    return {run.model.layerParameters(kind) - routed + adapters.common, routed + adapters.routed};
}

/// In bitsandbytes, 64 4-bit weights share an 8-bit scale, and 256 scales a 32-bit one (double quantisation).
/// 8-bit weights have only one scale for each row.
constexpr double kNf4Bytes = 0.5 + 1.0 / 64 + 4.0 / (64 * 256);
/// Its 8-bit Adam has two moments, each with a 32-bit scale for 256 values, and no copy of the parameters.
constexpr double kAdam8BitBytes = 2 * (1 + 4.0 / 256);

}  // namespace

double ParallelPlan::optimizerBytes() const {
    // PEFT keeps adapters and their gradients in 32 bits, which is as much as 16 bits and a 32-bit copy.
    return layers.optimizerBits == 32 ? kAdamStateBytes : kAdam8BitBytes + (usesLora() ? 4 : 0);
}

std::int64_t trainedParameters(const LanguageModel& model, const LayerOptions& layers) {
    if (layers.loraRank == 0) return model.parameters();
    return model.layerCounts().sum(
        [&](LayerKind kind) { return adaptersOfLayer(model, layers, kind).total(); });
}

std::int64_t LargeRun::layersOfPart(std::int64_t part) const {
    return firstLayerOfPart(*this, part + 1) - firstLayerOfPart(*this, part);
}

std::int64_t LargeRun::layersOfStage(std::int64_t stage) const {
    return kindsOfStage(stage).sum([](LayerKind) { return std::int64_t{1}; });
}

LayerCounts LargeRun::kindsOfPart(std::int64_t part) const {
    LayerCounts counts;
    countLayersOfPart(*this, part, counts);
    return counts;
}

LayerCounts LargeRun::kindsOfStage(std::int64_t stage) const {
    LayerCounts counts;
    for (std::int64_t part = stage; part < plan.parts(); part += plan.pipeline)
        countLayersOfPart(*this, part, counts);
    return counts;
}

LocalParameters LargeRun::parametersOfLayer(LayerKind kind) const {
    const LocalParameters whole = parametersOfWholeLayer(*this, kind);
    return {whole.common / plan.tensor, whole.routed / plan.expert};
}

LocalParameters LargeRun::parametersOfStage(std::int64_t stage) const {
    LocalParameters all;
    kindsOfStage(stage).forEach([&](LayerKind kind, std::int64_t count) {
        const LocalParameters whole = parametersOfWholeLayer(*this, kind);
        all.common += count * whole.common;
        all.routed += count * whole.routed;
    });
    if (stage == 0) all.common += model.embeddingParameters();
    if (stage == plan.pipeline - 1) {
        all.common += model.headParameters();
        if (model.tiedEmbeddings && stage > 0) all.common += model.tokenParameters();
    }
    return {dividedUp(all.common, plan.tensor), all.routed / plan.expert};
}

LocalParameters LargeRun::trainedOfLayer(LayerKind kind) const {
    if (!plan.usesLora()) return parametersOfLayer(kind);
    const LocalParameters adapters = adaptersOfLayer(model, plan.layers, kind);
    return {dividedUp(adapters.common, plan.tensor), adapters.routed / plan.expert};
}

LocalParameters LargeRun::trainedOfStage(std::int64_t stage) const {
    if (!plan.usesLora()) return parametersOfStage(stage);
    const LayerCounts kinds = kindsOfStage(stage);
    return {kinds.sum([this](LayerKind kind) { return trainedOfLayer(kind).common; }),
            kinds.sum([this](LayerKind kind) { return trainedOfLayer(kind).routed; })};
}

LocalParameters LargeRun::wordsOfLayer(LayerKind kind) const {
    const LocalParameters held = parametersOfLayer(kind);
    if (plan.layers.weightBits == 16) return held;
    const LocalParameters adapters = trainedOfLayer(kind);
    const double wordsPerWeight = (plan.layers.weightBits == 4 ? kNf4Bytes : 1) / kHalfBytes;
    const auto words = [&](std::int64_t all, std::int64_t trained) -> std::int64_t {
        return trained + std::llround(static_cast<double>(all - trained) * wordsPerWeight);
    };
    return {words(held.common, adapters.common), words(held.routed, adapters.routed)};
}

LocalParameters LargeRun::wordsOfStage(std::int64_t stage) const {
    LocalParameters words = parametersOfStage(stage);
    if (plan.layers.weightBits == 16) return words;
    kindsOfStage(stage).forEach([&](LayerKind kind, std::int64_t count) {
        const LocalParameters plain = parametersOfLayer(kind), quantised = wordsOfLayer(kind);
        words.common -= count * (plain.common - quantised.common);
        words.routed -= count * (plain.routed - quantised.routed);
    });
    return words;
}

std::optional<LargeRun> largeRunOf(const RunSpec& spec) {
    const auto* algorithm = serves(spec) ? nullptr : std::get_if<LargeModelAlgorithm>(&spec.algorithm);
    const auto model = languageModelOf(spec.model);
    if (!algorithm || !model) return std::nullopt;
    return LargeRun{*model,
                    gpuOf(spec.cluster),
                    {.tensor = algorithm->tensor,
                     .pipeline = spec.workers,
                     .data = algorithm->data,
                     .microBatch = spec.batch / algorithm->stages.microBatches,
                     .microBatches = algorithm->stages.microBatches,
                     .chunks = algorithm->stages.chunks,
                     .zero = algorithm->zero,
                     .layers = algorithm->layers,
                     .shardGroup = algorithm->shardGroup,
                     .context = algorithm->context,
                     .expert = algorithm->expert}};
}

}  // namespace rondo
