#include "engine/algorithms/compression/codec_loops.h"

#include <algorithm>
#include <array>

#include "engine/base/vectorised.h"

namespace rondo {

namespace {

/// A single loop keeps four independent sums in registers.
void subtractBlock(const float* __restrict sent, std::span<float> block, SumOfSquares& wantedSum,
                   SumOfSquares& missedSum) {
    SumOfSquares wanted = wantedSum, missed = missedSum;
    float* __restrict const values = block.data();
    std::size_t i = 0;
    for (; i + 8 <= block.size(); i += 8) {
        wanted.addEight(values + i);
        for (std::size_t k = i; k < i + 8; ++k) values[k] -= sent[k];
        missed.addEight(values + i);
    }
    for (; i < block.size(); ++i) {
        wanted.addOne(values[i]);
        values[i] -= sent[i];
        missed.addOne(values[i]);
    }
    wantedSum = wanted;
    missedSum = missed;
}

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
            decode(first, std::span(sent).first(block.size()));
            subtractBlock(sent.data(), block, wanted, missed);
        }
        return SquaredLengths{wanted.total(), missed.total()};
    });
}

}  // namespace rondo
