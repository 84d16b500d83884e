#include "engine/serving/serving_parts.h"

#include <algorithm>
#include <utility>

#include "engine/model/stage_cut.h"

namespace rondo {

ServingShape servingShape(const RunSpec& spec) {
    const int workers = static_cast<int>(spec.workers);
    if (std::holds_alternative<PipelineServing>(spec.serving)) return {1, workers, 1};
    if (std::holds_alternative<TensorServing>(spec.serving)) return {1, 1, workers};
    return {workers, 1, 1};
}

std::vector<ModelPart> servingParts(const RunSpec& spec, const ModelPlan& model) {
    const ServingShape shape = servingShape(spec);
    std::vector<double> flops;
    for (const LayerPlan& layer : model.layers) flops.push_back(layer.forwardFlops());
    const int layers = static_cast<int>(flops.size());
    const int withLayers = spec.cluster.times.forwardMs ? std::min(shape.stages, layers) : shape.stages;
    Result<std::vector<int>> cut = cutLayers(flops, withLayers, CutBy::Time);
    if (!cut) throw BadInput(cut.problems());
    std::vector<int> begins = std::move(cut).value();
    begins.resize(static_cast<std::size_t>(shape.stages), layers);
    std::vector<ModelPart> parts;
    for (std::int32_t worker = 0; worker < spec.workers; ++worker) {
        const auto stage = static_cast<std::size_t>(shape.stageOf(Rank{worker}));
        const int end = stage + 1 < begins.size() ? begins[stage + 1] : layers;
        parts.push_back(partOf(model, begins[stage], end, shape.tensor, shape.tensorOf(Rank{worker})));
    }
    return parts;
}

}  // namespace rondo
