#include "engine/estimate/scale/parallel_plan.h"

namespace rondo {

std::int64_t LargeRun::layersOfPart(std::int64_t part) const {
    const std::int64_t parts = plan.parts(), fuller = model.layers % parts;
    const std::int64_t firstFuller = (parts - fuller) / 2;
    return model.layers / parts + (part >= firstFuller && part < firstFuller + fuller ? 1 : 0);
}

std::int64_t LargeRun::layersOfStage(std::int64_t stage) const {
    std::int64_t layers = 0;
    for (std::int64_t part = stage; part < plan.parts(); part += plan.pipeline) layers += layersOfPart(part);
    return layers;
}

std::int64_t LargeRun::parametersOfStage(std::int64_t stage) const {
    std::int64_t parameters = layersOfStage(stage) * model.layerParameters();
    if (stage == 0) parameters += model.embeddingParameters();
    if (stage == plan.pipeline - 1) {
        parameters += model.headParameters();
        if (model.tiedEmbeddings && stage > 0) parameters += model.tokenParameters();
    }
    return (parameters + plan.tensor - 1) / plan.tensor;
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
                     .shardGroup = algorithm->shardGroup}};
}

}  // namespace rondo
