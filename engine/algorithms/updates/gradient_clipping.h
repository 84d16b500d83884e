#pragma once

#include <cmath>
#include <span>

#include "engine/algorithms/compression/tally.h"

namespace rondo {

inline constexpr double kClippingEpsilon = 1e-6;

/// Clips a shard of a gradient whose squared L2 norm over all shards is `squaredNorm`: it is multiplied by
/// min(1, maxNorm / (norm + 10⁻⁶)), as in torch.nn.utils.clip_grad_norm_.
inline void clipGradientShard(std::span<float> shard, double squaredNorm, double maxNorm) {
    const auto factor = static_cast<float>(maxNorm / (std::sqrt(squaredNorm) + kClippingEpsilon));
    if (factor >= 1) return;
    for (float& value : shard) value *= factor;
}

/// Clips the gradient of a whole model.
inline void clipGradient(std::span<float> gradient, double maxNorm) {
    clipGradientShard(gradient, squaredLength(gradient), maxNorm);
}

}  // namespace rondo
