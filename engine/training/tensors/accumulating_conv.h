#pragma once

#include "engine/training/tensors/torch.h"

namespace rondo {

/// Computes torch::conv2d() with the same bits, under the conditions of accumulatingLinear().
///
/// For channels-last images, LibTorch transposes the filters in both passes, and their gradient afterwards,
/// in generic strided loops. This function does that in vectorised ones if the filters are large.
torch::Tensor accumulatingConv(const torch::Tensor& x, const torch::Tensor& weight, const torch::Tensor& bias,
                               at::IntArrayRef stride, at::IntArrayRef padding, std::int64_t groups);

}  // namespace rondo
