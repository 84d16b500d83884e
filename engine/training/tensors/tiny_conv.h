#pragma once

#include "engine/training/tensors/torch.h"

namespace rondo {

/// The inputs of a convolution's backward pass.
struct ConvBackward {
    torch::Tensor dy, x;
    std::vector<std::int64_t> stride, padding;

    /// LibTorch's gradients of the input, the weight and the bias, as far as they are wanted.
    auto byLibTorch(const torch::Tensor& weight, std::array<bool, 3> wanted) const {
        return at::convolution_backward(dy, x, weight, weight.sizes().slice(0, 1), stride, padding, {1, 1},
                                        false, {0, 0}, 1, wanted);
    }
};

/// Adds the weight gradient to the contiguous `into` if the output has at most four pixels, as in the last
/// layers of VGG or ResNet on CIFAR. oneDNN spends most of its time on the padding there.
///
/// Returns the bias gradient, which is empty without a bias, or an undefined tensor if it has done nothing.
/// For a worker with one thread, it does nothing unless a trial with this shape has given LibTorch's bits.
torch::Tensor addTinyConvGradient(const ConvBackward& pass, const torch::Tensor& into, bool hasBias);

}  // namespace rondo
