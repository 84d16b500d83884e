#include "engine/algorithms/pipeline/v_schedules.h"

#include <algorithm>
#include <array>
#include <deque>

namespace rondo {

namespace {

/// Writes a stage's order. Each chunk takes its micro-batches in sequence, so a call names only the chunk.
class VOrderWriter {
  public:
    static constexpr int kDown = 0, kUp = 1;

    void forward(int chunk) { ops_.push_back({Pass::Forward, nextOf(forwards_, chunk), chunk}); }
    void backward(int chunk) { ops_.push_back({Pass::Backward, nextOf(backwards_, chunk), chunk}); }
    /// Only the input gradient. The weight gradient is deferred.
    void inputGradient(int chunk) {
        ops_.push_back({Pass::BackwardInput, nextOf(backwards_, chunk), chunk});
        deferred_.push_back({Pass::BackwardWeight, ops_.back().microBatch, chunk});
    }
    /// The oldest deferred weight gradient of any chunk.
    void weightGradient() { resume(deferred_.begin()); }
    /// The oldest deferred weight gradient of this chunk.
    void weightGradient(int chunk) { resume(std::ranges::find(deferred_, chunk, &PipelineOp::chunk)); }
    void splitBackward(int chunk) {
        inputGradient(chunk);
        weightGradient(chunk);
    }
    /// A forward pass of this chunk, overlapped with a backward pass of the other.
    void pair(int forwardChunk) {
        forward(forwardChunk);
        ops_.back().overlapsNext = true;
        backward(1 - forwardChunk);
    }

    int forwards(int chunk) const { return forwards_[static_cast<std::size_t>(chunk)]; }
    std::vector<PipelineOp> take() { return std::move(ops_); }

  private:
    static int nextOf(std::array<int, 2>& counts, int chunk) {
        return counts[static_cast<std::size_t>(chunk)]++;
    }
    void resume(const std::deque<PipelineOp>::iterator& op) {
        ops_.push_back(*op);
        deferred_.erase(op);
    }

    std::vector<PipelineOp> ops_;
    std::deque<PipelineOp> deferred_;
    std::array<int, 2> forwards_{}, backwards_{};
};

}  // namespace

std::vector<PipelineOp> zbVOrder(int stages, int microBatches, int stage) {
    constexpr int down = VOrderWriter::kDown, up = VOrderWriter::kUp;
    // The pattern needs 2p − 1 micro-batches. With fewer, the passes of the missing ones are left out.
    const int planned = std::max(microBatches, 2 * stages - 1), toTurn = stages - stage;
    VOrderWriter order;

    // Warm-up: 2p − 1 forward passes fill the time until the first gradient can arrive.
    for (int i = 0; i < 2 * toTurn - 1; ++i) order.forward(down);
    for (int i = 0; i < stage; ++i) order.forward(up), order.forward(down);
    // Only the second chunk has gradients until the first micro-batch has passed the turn again.
    for (int i = 0; i < toTurn; ++i) order.forward(up), order.splitBackward(up);
    // Steady state: F, B and W of each chunk in turn.
    while (order.forwards(up) < planned) {
        if (order.forwards(down) < planned) order.forward(down);
        order.splitBackward(down);
        order.forward(up);
        order.splitBackward(up);
    }
    // Cool-down: other stages wait for the input gradients, so the weight gradients fill the gaps.
    for (int i = 0; i < stage; ++i) order.inputGradient(down), order.inputGradient(up);
    for (int i = 0; i < toTurn; ++i) order.splitBackward(down);
    for (const int chunk : {up, down})
        for (int i = 0; i < stage; ++i) order.weightGradient(chunk);

    std::vector<PipelineOp> ops = order.take();
    std::erase_if(ops, [&](const PipelineOp& op) { return op.microBatch >= microBatches; });
    return ops;
}

std::vector<PipelineOp> dualPipeVOrder(int stages, int microBatches, int stage) {
    constexpr int down = VOrderWriter::kDown, up = VOrderWriter::kUp;
    const int after = stages - stage - 1, upToHere = stage + 1;  // numbers of stages
    VOrderWriter order;

    // Warm-up: the first chunk alone, both chunks, and then the first gradients of the second chunk.
    for (int i = 0; i < 2 * after; ++i) order.forward(down);
    for (int i = 0; i < upToHere; ++i) order.forward(down), order.forward(up);
    for (int i = 0; i < after; ++i) order.splitBackward(up), order.forward(up);
    // Steady state: overlapped pairs. At the turn of the V, the first forward pass does not wait for the
    // gradient, which is still on its way.
    for (bool first = true; order.forwards(down) < microBatches; first = false) {
        if (first && after == 0)
            order.forward(down), order.backward(up);
        else
            order.pair(down);
        order.pair(up);
    }
    for (int i = 0; i < after; ++i) order.backward(up), order.pair(up);
    // Cool-down: the later half of these backward passes defers its weight gradients, which fill the gaps.
    for (int i = 0; i < 2 * upToHere; ++i) {
        const int chunk = i % 2 == 0 ? up : down;
        if (i < upToHere)
            order.backward(chunk);
        else
            order.inputGradient(chunk);
    }
    for (int i = 0; i < after; ++i) order.weightGradient(), order.inputGradient(down);
    for (int i = 0; i < upToHere; ++i) order.weightGradient();
    return order.take();
}

}  // namespace rondo
