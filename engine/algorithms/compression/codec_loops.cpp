#include "engine/algorithms/compression/codec_loops.h"

#include <algorithm>
#include <array>

#include "engine/base/vectorised.h"

namespace rondo {

namespace {

/// Adds squares in the order of sumOf(). Compilers do not vectorise that loop well by themselves.
class SumOfSquares {
  public:
    /// Only the last call may have a length that is not a multiple of eight.
    void add(std::span<const float> values) {
        Doubles low = low_, high = high_;
        std::size_t i = 0;
        for (; i + 8 <= values.size(); i += 8) {
            const float* const v = values.data() + i;
            const Doubles first{v[0], v[1], v[2], v[3]}, second{v[4], v[5], v[6], v[7]};
            low += first * first;
            high += second * second;
        }
        low_ = low;
        high_ = high;
        for (const double value : values.subspan(i)) rest_ += value * value;
    }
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

}  // namespace

void addValues(std::span<const float> values, std::span<float> into) {
    vectorised([=] {
        for (std::size_t i = 0; i < into.size(); ++i) into[i] += values[i];
    });
}

SquaredLengths subtractDecoded(std::span<float> values,
                               FunctionRef<void(std::size_t, std::span<float>)> decode) {
    return vectorised([=] {
        SumOfSquares wanted, missed;
        alignas(32) std::array<float, kCodecBlock> sent;
        for (std::size_t first = 0; first < values.size(); first += kCodecBlock) {
            const auto block = values.subspan(first, std::min(kCodecBlock, values.size() - first));
            std::fill_n(sent.begin(), block.size(), 0.0F);
            wanted.add(block);
            decode(first, std::span(sent).first(block.size()));
            for (std::size_t i = 0; i < block.size(); ++i) block[i] -= sent[i];
            missed.add(block);
        }
        return SquaredLengths{wanted.total(), missed.total()};
    });
}

}  // namespace rondo
