#pragma once

#include <algorithm>
#include <cstdint>

namespace rondo {

/// The order of a stage's passes in interleaved 1F1B, for p stages, m micro-batches and v chunks.
///
/// The micro-batches are divided into max(1, ⌊m/p⌋) rounds, and each round goes through chunk after chunk.
/// Backward passes follow the same order with the chunks reversed. If p divides m, this is Megatron-LM's
/// schedule. If the rounds are equal, it is PyTorch's ScheduleInterleaved1F1B. Otherwise, which PyTorch
/// refuses, the first rounds have one micro-batch more.
class InterleavedOrder {
  public:
    InterleavedOrder(std::int64_t stages, std::int64_t microBatches, std::int64_t chunks)
        : stages_(stages), microBatches_(microBatches), chunks_(chunks) {
        const std::int64_t rounds = std::max<std::int64_t>(1, microBatches / stages);
        smallRound_ = microBatches / rounds;
        largeRounds_ = microBatches % rounds;
    }

    struct ForwardPass {
        std::int64_t microBatch = 0, chunk = 0;
        std::int64_t leftInChunk = 0;  ///< consecutive passes through this chunk, from this one on
    };
    /// `index` is below passes().
    ForwardPass at(std::int64_t index) const {
        const std::int64_t inLargeRounds = largeRounds_ * (smallRound_ + 1);
        const bool large = index < inLargeRounds * chunks_;
        const std::int64_t size = large ? smallRound_ + 1 : smallRound_, first = large ? 0 : inLargeRounds;
        const std::int64_t place = index - first * chunks_, group = place / size, inGroup = place % size;
        return {first + group / chunks_ * size + inGroup, group % chunks_, size - inGroup};
    }

    /// The number of a stage's forward passes in a step.
    std::int64_t passes() const { return microBatches_ * chunks_; }
    std::int64_t largestRound() const { return largeRounds_ > 0 ? smallRound_ + 1 : smallRound_; }
    bool hasEqualRounds() const { return largeRounds_ == 0; }

    /// The forward passes that a stage makes before forward and backward passes alternate.
    std::int64_t warmUp(std::int64_t stage) const {
        // If m = p, all forward passes come first, as in early versions of Megatron-LM. That takes equally
        // long and needs more memory.
        if (microBatches_ == stages_) return passes();
        return std::min(passes(), 2 * (stages_ - stage - 1) + (chunks_ - 1) * largestRound());
    }
    /// The most forward passes whose activations a stage holds at one time.
    std::int64_t inFlight(std::int64_t stage) const { return std::min(passes(), warmUp(stage) + 1); }

  private:
    std::int64_t stages_, microBatches_, chunks_;
    std::int64_t smallRound_ = 0, largeRounds_ = 0;
};

}  // namespace rondo
