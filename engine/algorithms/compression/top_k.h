#pragma once

#include "engine/algorithms/compression/gradient_codec.h"

namespace rondo {

/// How many of `elements` values are sent at this density: rounded to nearest, at least one.
std::int64_t keptOf(std::int64_t elements, double density);
/// Indices of the `count` values of largest magnitude, ascending; of equal ones the first. NaN counts as
/// largest, so that a diverging gradient stays visible.
std::vector<std::uint32_t> largest(std::span<const float> values, std::int64_t count);

/// The largest values of a gradient (Aji, Heafield 2017), each with its 32-bit index, all indices first:
/// 1/(2·density) times fewer bytes. Needs error feedback.
class TopKCodec final : public GradientCodec {
  public:
    explicit TopKCodec(double density) : density_(density) {}
    std::int64_t bytesFor(std::int64_t elements) const override {
        return elements == 0 ? 0 : keptOf(elements, density_) * 8;
    }
    void encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const override;
    SquaredLengths encodeAndSubtract(std::span<float> values, Random& random,
                                     std::vector<std::byte>& out) const override;
    void add(std::span<const std::byte> bytes, std::span<float> into) const override;

  private:
    double density_;
};

}  // namespace rondo
