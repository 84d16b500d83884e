#pragma once

#include "engine/training/tensors/tiny_conv.h"

// On an image of one pixel, eight of a 3 × 3 filter's nine taps see only padding. Copying and reordering them
// takes longer than the convolution, so these functions leave them out. They do so only if the output is a
// single pixel, and a trial with this shape has given LibTorch's bits. Otherwise they return an undefined
// tensor.

namespace rondo {

torch::Tensor convOfLiveTaps(const torch::Tensor& x, const torch::Tensor& weight,
                             const c10::optional<torch::Tensor>& bias, at::IntArrayRef stride,
                             at::IntArrayRef padding);
torch::Tensor inputGradientOfLiveTaps(const ConvBackward& pass, const torch::Tensor& weight);

}  // namespace rondo
