#include "ui/run/settings/model_fitting.h"

#include <algorithm>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/result.h"

namespace rondo::ui {

namespace {

constexpr std::int64_t kMaxHiddenLayers = 64, kAddedLayerWidth = 64;

std::int64_t tensorRanks(const RunSpec& spec) {
    if (!serves(spec)) return meshOf(spec).tensor;
    return std::holds_alternative<TensorServing>(spec.serving) ? spec.workers : 1;
}

bool suitsSchedule(std::int64_t microBatches, std::int64_t stages, ScheduleChoice schedule) {
    if (schedule == ScheduleChoice::DualPipeV) return microBatches >= 2 * stages;
    return schedule != ScheduleChoice::PipeDream2bw || microBatches >= stages;
}

}  // namespace

std::int64_t modelParts(const RunSpec& spec) {
    if (serves(spec)) return std::holds_alternative<PipelineServing>(spec.serving) ? spec.workers : 1;
    return stagesOf(spec) ? meshOf(spec).pipeline * std::int64_t{chunksOf(*stagesOf(spec))} : 1;
}

std::int64_t layerCount(const RunSpec& spec, const SampleShape& input) {
    try {
        return static_cast<std::int64_t>(planModel(spec.model, input).layers.size());
    } catch (const BadInput&) {
        return 0;
    }
}

bool hasOwnModel(const RunSpec& spec) {
    return std::holds_alternative<LayersModel>(spec.model) || !spec.weights.startFrom.empty();
}

void replaceModel(RunSpec& spec, const ModelSpec& model) {
    if (spec.model == model) return;
    spec.model = model;
    spec.weights.startFrom.clear();
    spec.cluster.times.layers.clear();
}

void fitDepth(RunSpec& spec, const SampleShape& input) {
    const std::int64_t parts = modelParts(spec), layers = layerCount(spec, input);
    if (layers == 0 || layers >= parts || parts > kMaxHiddenLayers) return;
    const std::int64_t missing = parts - layers, width = nextMultiple(kAddedLayerWidth, tensorRanks(spec));
    ModelSpec model = spec.model;
    if (std::holds_alternative<LogisticModel>(model) || std::holds_alternative<LeastSquaresModel>(model))
        model = MlpModel{.hidden = {}};
    if (auto* mlp = std::get_if<MlpModel>(&model)) {
        const std::int64_t last = mlp->hidden.empty() ? width : mlp->hidden.back();
        mlp->hidden.resize(static_cast<std::size_t>(parts - 1), last);
    } else if (auto* transformer = std::get_if<TransformerModel>(&model)) {
        transformer->layers += missing;
    }
    replaceModel(spec, model);
}

void fitWidths(RunSpec& spec) {
    const std::int64_t ranks = tensorRanks(spec);
    ModelSpec model = spec.model;
    if (auto* transformer = std::get_if<TransformerModel>(&model)) {
        transformer->heads = nextMultiple(transformer->heads, ranks);
        transformer->width = nextMultiple(transformer->width, transformer->heads);
    } else if (ranks > 1) {
        auto* mlp = std::get_if<MlpModel>(&model);
        if (!mlp) mlp = &model.emplace<MlpModel>();
        if (mlp->hidden.empty()) mlp->hidden = {kAddedLayerWidth};
        for (std::int64_t& width : mlp->hidden) width = nextMultiple(width, ranks);
    }
    replaceModel(spec, model);
}

std::int64_t microBatchesFor(std::int64_t batch, std::int64_t stages, ScheduleChoice schedule) {
    constexpr std::int64_t kMaxMicroBatches = 4096;
    std::int64_t found = 0;
    for (std::int64_t m = 1; m <= std::min(batch, kMaxMicroBatches) && found < 2 * stages - 1; ++m)
        if (batch % m == 0 && suitsSchedule(m, stages, schedule)) found = m;
    return found;
}

}  // namespace rondo::ui
