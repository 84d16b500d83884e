#pragma once

#include <cstdint>

#include "engine/algorithms/compression/gradient_codec.h"

namespace rondo {

/// Each value as binary16: half the bytes. Gradients below 6·10⁻⁸ become 0.
class HalfCodec final : public GradientCodec {
  public:
    std::int64_t bytesFor(std::int64_t elements) const override { return elements * 2; }
    void encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const override;
    SquaredLengths encodeAndSubtract(std::span<float> values, Random& random,
                                     std::vector<std::byte>& out) const override;
    void add(std::span<const std::byte> bytes, std::span<float> into) const override;
};

}  // namespace rondo
