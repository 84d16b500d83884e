#pragma once

#include "engine/algorithms/compression/gradient_codec.h"

namespace rondo {

/// QSGD (Alistarh et al. 2017): each value becomes its sign and one of s levels between 0 and the largest
/// magnitude M of its group, rounded up or down at random so that it is right on average. Groups have 2,048
/// values, as in the paper's experiments. The variance is at most min(n/s², √n/s)·‖v‖², since M ≤ ‖v‖.
///
/// Bytes: ⌈log₂(2s+1)⌉ bits a value, each group rounded up to a byte, and 4 bytes a group for M. b bits hold
/// s = 2^(b−1) − 1 levels. A group with NaN or infinity is decoded as NaN.
class QuantizeCodec final : public GradientCodec {
  public:
    explicit QuantizeCodec(const QuantizeCompression& spec);
    std::int64_t bytesFor(std::int64_t elements) const override;
    void encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const override;
    SquaredLengths encodeAndSubtract(std::span<float> values, Random& random,
                                     std::vector<std::byte>& out) const override;
    void add(std::span<const std::byte> bytes, std::span<float> into) const override;
    double relativeVariance(std::span<const float> values) const override;
    std::int64_t levels() const { return levels_; }

    static constexpr std::size_t kGroup = 2048;

  private:
    std::int64_t levels_;
    int bits_;
};

}  // namespace rondo
