#include "engine/training/checkpoint/start_weights.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "engine/data/sources/data_files.h"
#include "engine/training/checkpoint/match_tensors.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo {

namespace {

std::vector<NamedShape> tensorsOf(const ModelPlan& plan) {
    std::vector<NamedShape> all;
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& tensor : op.tensors) all.push_back({tensor.name, tensor.shape});
    return all;
}

std::string fillFromCheckpoint(const std::string& file, const ModelPlan& model, std::span<float> weights,
                               std::string& pairing) {
    auto checkpoint = readCheckpoint(file);
    if (!checkpoint) throw BadInput(checkpoint.problems());
    // Without its data only this run can tell the shape of the samples.
    SavedModel saved;
    try {
        saved = modelOf(*checkpoint, inspectData(checkpoint->spec.data).shape);
    } catch (const BadInput&) {
        saved = modelOf(*checkpoint, model.input);
    }
    const auto wrong = std::ranges::find_if(saved.weights, [](float w) { return !std::isfinite(w); });
    if (wrong != saved.weights.end())
        throw BadInput(Problem{"", "the weights are not finite, because that run diverged"});
    const std::vector<NamedShape> tensors = tensorsOf(saved.plan);
    std::vector<std::size_t> begins{0};
    for (const NamedShape& tensor : tensors)
        begins.push_back(begins.back() + static_cast<std::size_t>(TensorPlan{"", tensor.shape}.elements()));
    return fillWeights(
        model, tensors,
        [&](std::size_t i, std::span<float> into) {
            std::copy_n(saved.weights.begin() + static_cast<std::ptrdiff_t>(begins[i]), into.size(),
                        into.begin());
        },
        weights, &pairing);
}

}  // namespace

std::string takeWeightsFrom(const std::string& file, const ModelPlan& model, std::span<float> weights) {
    std::string misfit, pairing;
    try {
        const Result<TensorFile> opened = TensorFile::open(file);
        if (!opened) throw BadInput(opened.problems());
        misfit = isCheckpoint(*opened) ? fillFromCheckpoint(file, model, weights, pairing)
                                       : fillWeights(model, *opened, weights, &pairing);
    } catch (const BadInput& bad) {
        const std::string what = bad.what();
        throw BadInput(Problem{"model.start_from", what.starts_with(file) ? what : file + ": " + what});
    }
    std::string note =
        "Loaded the weights from " + std::filesystem::path(file).filename().string() +
        (pairing.empty()
             ? ", matching the layers by name."
             : ", matching the layers by shape and order where the names differ (file → model): " + pairing +
                   ".");
    if (misfit.empty()) return note;
    return note + " The last layer, " + model.layers.back().name + ", is initialised randomly (" + file +
           ": " + misfit + ").";
}

}  // namespace rondo
