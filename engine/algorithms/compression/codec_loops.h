#pragma once

#include <cstddef>
#include <span>

#include "engine/algorithms/compression/tally.h"
#include "engine/base/functions.h"

namespace rondo {

/// The number of values that a codec processes at a time. Such a block fits in the L1 cache.
inline constexpr std::size_t kCodecBlock = 2048;

/// Adds squares in the order of sumOf(). Compilers do not vectorise that loop well by themselves.
class SumOfSquares {
  public:
    void addEight(const float* v) {
        const Doubles first{v[0], v[1], v[2], v[3]}, second{v[4], v[5], v[6], v[7]};
        low_ += first * first;
        high_ += second * second;
    }
    /// For the last values, which do not make up eight.
    void addOne(double value) { rest_ += value * value; }
    double total() const {
        double sum = rest_;
        for (int lane = 0; lane < 4; ++lane) sum += low_[lane];
        for (int lane = 0; lane < 4; ++lane) sum += high_[lane];
        return sum;
    }

  private:
    using Doubles [[gnu::vector_size(32)]] = double;
    Doubles low_{}, high_{};
    double rest_ = 0;
};

/// Adds `values` to `into`, which has the same length.
void addValues(std::span<const float> values, std::span<float> into);

/// Subtracts from `values` what a receiver decodes, and measures both lengths in the same pass. For each
/// block in turn, `decode` gets the index of its first value, and zeros to which it adds the decoded values.
SquaredLengths subtractDecoded(std::span<float> values,
                               FunctionRef<void(std::size_t, std::span<float>)> decode);

}  // namespace rondo
