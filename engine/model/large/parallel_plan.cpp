#include "engine/model/large/parallel_plan.h"

#include <algorithm>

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

}  // namespace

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
    const std::int64_t routed = model.routedParameters(kind);
    return {(model.layerParameters(kind) - routed + model.loraParameters(plan.layers.loraRank)) / plan.tensor,
            routed / plan.expert};
}

LocalParameters LargeRun::parametersOfStage(std::int64_t stage) const {
    LocalParameters all;
    kindsOfStage(stage).forEach([&](LayerKind kind, std::int64_t count) {
        const std::int64_t routed = model.routedParameters(kind);
        all.common +=
            count * (model.layerParameters(kind) - routed + model.loraParameters(plan.layers.loraRank));
        all.routed += count * routed;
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
    return {dividedUp(model.loraParameters(plan.layers.loraRank), plan.tensor), 0};
}

LocalParameters LargeRun::trainedOfStage(std::int64_t stage) const {
    if (!plan.usesLora()) return parametersOfStage(stage);
    return {kindsOfStage(stage).sum([this](LayerKind kind) { return trainedOfLayer(kind).common; }), 0};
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
