#include "engine/training/serving_ranks/served_model.h"

#include <c10/core/InferenceMode.h>

#include <algorithm>

namespace rondo {

namespace {

/// True if the part's tensors are contiguous in the whole model's weights.
bool isContiguousPart(const ModelPart& part) {
    return part.tensorRanks == 1;
}

}  // namespace

ServedModel::ServedModel(ModelPart part, std::span<const float> whole) : part_(std::move(part)) {
    // LibTorch has no read-only tensors, but inference never writes to a weight.
    auto* weights = const_cast<float*>(whole.data());
    if (!isContiguousPart(part_)) {
        slices_ = torch::empty({part_.parameters()});
        weights = slices_.data_ptr<float>();
        part_.take(whole, {weights, static_cast<std::size_t>(part_.parameters())});
    } else if (!part_.slices.empty()) {
        weights += part_.slices.front().begin;
    }
    for (const LayerPlan& layer : part_.plan.layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& planned : op.tensors) {
                tensors_.push_back(torch::from_blob(weights, planned.shape));
                weights += planned.elements();
            }
}

torch::Tensor ServedModel::forward(const torch::Tensor& x, SumOverSlices sum) const {
    const c10::InferenceMode inferenceMode;  // cheaper than NoGradGuard
    Flow flow{x};
    std::span<const torch::Tensor> tensors(tensors_);
    for (const LayerPlan& layer : part_.plan.layers)
        for (const OpPlan& op : layer.ops) {
            flow = apply(op, tensors.first(op.tensors.size()), flow);
            tensors = tensors.subspan(op.tensors.size());
            if (!op.sumsForward) continue;
            flow.back() = flow.back().contiguous();  // the all-reduce works in place
            sum(flow.back());
        }
    return flow.front().contiguous();
}

torch::Tensor ServedModel::forward(const torch::Tensor& x) const {
    return forward(x, [](torch::Tensor&) {});
}

ServedModel servedModelOf(const ModelPlan& model, std::span<const float> weights) {
    return {partOf(model, 0, static_cast<int>(model.layers.size())), weights};
}

std::vector<std::uint8_t> predictedClasses(const torch::Tensor& outputs) {
    const torch::Tensor classes = outputs.argmax(-1);
    const auto* first = classes.data_ptr<std::int64_t>();
    std::vector<std::uint8_t> predictions(static_cast<std::size_t>(classes.numel()));
    std::transform(first, first + predictions.size(), predictions.begin(),
                   [](std::int64_t prediction) { return static_cast<std::uint8_t>(prediction); });
    return predictions;
}

std::vector<float> accuracyPerSample(const Samples& samples, std::span<const std::int64_t> indices,
                                     std::span<const std::uint8_t> predictions) {
    const std::int64_t positions = samples.shape.positions;
    std::vector<float> accuracy;
    accuracy.reserve(indices.size());
    const std::uint8_t* prediction = predictions.data();
    for (const std::int64_t sample : indices) {
        int correct = 0, counted = 0;
        for (std::int64_t label = sample * positions; label < (sample + 1) * positions;
             ++label, ++prediction) {
            const std::uint8_t target = samples.labels[static_cast<std::size_t>(label)];
            if (positions > 1 && target == kNotCounted) continue;
            ++counted;
            correct += *prediction == target;
        }
        accuracy.push_back(static_cast<float>(correct) / static_cast<float>(std::max(counted, 1)));
    }
    return accuracy;
}

}  // namespace rondo
