#pragma once

#include <span>

namespace rondo {

/// One step of SGD with momentum in a single pass over memory: v ← μv + g, then w ← w − ηv. Throws
/// std::invalid_argument unless all three ranges have the same length.
///
/// The result has the same bits as LibTorch's three separate operations on this processor, except that a
/// subnormal velocity becomes 0. The velocity of a weight that gets no more gradients would otherwise stay
/// subnormal forever, and some processors are a hundred times slower with such numbers.
void sgdMomentumStep(std::span<float> weights, std::span<float> velocity, std::span<const float> gradients,
                     float momentum, float learningRate);

/// The factors of one step of Adam, rounded as LibTorch rounds its scalar arguments.
struct AdamFactors {
    float decay = 1;                                   ///< of the weights
    float beta1 = 0, gain1 = 0, beta2 = 0, gain2 = 0;  ///< the gains are 1 − β
    float correction = 1;                              ///< divides the root of the second moment
    float epsilon = 0, stepSize = 0;
};

/// One step of Adam in a single pass over memory. Throws std::invalid_argument unless all four ranges have
/// the same length. It rounds as the usual builds of LibTorch do in eight operations; optimizer.cpp checks
/// that.
void adamStep(std::span<float> weights, std::span<float> mean, std::span<float> square,
              std::span<const float> gradients, const AdamFactors& factors);

}  // namespace rondo
