#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/model/model_plan.h"

namespace rondo {

/// The bytes that autograd saves in each of `layers` for the backward pass of one sample. A tensor that two
/// operations save counts once, for the first. The input of the first trained layer counts too, and the
/// model's last layer includes what the loss saves. A transformer block of width h with a heads keeps
/// 16sh + as² + 4s floats for a sequence of length s.
///
/// `layers` begin at `firstLayer` of `model`, and may be one tensor rank's slices of them. The model's first
/// `frozenLayers` save nothing.
std::vector<std::int64_t> savedBytesPerSample(const ModelPlan& model, std::span<const LayerPlan> layers,
                                              int firstLayer, int frozenLayers);
inline std::vector<std::int64_t> savedBytesPerSample(const ModelPlan& model) {
    return savedBytesPerSample(model, model.layers, 0, model.frozenLayers);
}

/// The most floats of one sample that exist at once while inference computes layer `index` or a slice of it:
/// an operation's input, its intermediate results and output, and the residual stream while a branch is open.
std::int64_t liveElements(const ModelPlan& model, const LayerPlan& layer, int index);

/// The bytes of one sample where it enters a layer.
std::int64_t inputBytesPerSample(const ModelPlan& model, int layer);

}  // namespace rondo
