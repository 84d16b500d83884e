#include "engine/estimate/scale/stage_memory.h"

#include <algorithm>
#include <cmath>

#include "engine/estimate/scale/layer_activations.h"
#include "engine/estimate/scale/passes_in_flight.h"

namespace rondo {

namespace {

/// Saturates, so that the sum of a ledger cannot overflow for any model within the limits.
std::int64_t wholeBytes(double bytes) {
    return std::llround(std::min(bytes, 1e18));
}

/// The most layers, summed over micro-batches, whose activations a stage holds at one time.
std::int64_t layersInFlight(const LargeRun& run, std::int64_t stage) {
    const ParallelPlan& plan = run.plan;
    const std::int64_t inFlight = passesInFlight(plan, stage), p = plan.pipeline, v = plan.chunks;
    if (v == 1 || run.model.layers % plan.parts() == 0) return inFlight * run.layersOfPart(stage);

    // The chunks differ. Groups of forward passes go through them in order, and backward passes in reverse.
    const InterleavedOrder order(p, plan.microBatches, v);
    const auto layersOfChunk = [&](std::int64_t chunk) { return run.layersOfPart(chunk * p + stage); };
    std::int64_t held = 0;
    for (std::int64_t begun = 0; begun < inFlight;) {
        const auto forward = order.at(begun);
        held += std::min(forward.leftInChunk, inFlight - begun) * layersOfChunk(forward.chunk);
        begun += forward.leftInChunk;
    }
    std::int64_t most = held;
    // Each backward pass is followed by a forward pass. With equal rounds, this pattern repeats in each
    // round.
    std::int64_t pairs = order.passes() - inFlight;
    if (order.hasEqualRounds()) pairs = std::min(pairs, order.largestRound() * v);
    for (std::int64_t done = 0; done < pairs;) {
        const auto forward = order.at(done + inFlight), backward = order.at(done);
        const std::int64_t alike = std::min({forward.leftInChunk, backward.leftInChunk, pairs - done});
        held += alike * (layersOfChunk(forward.chunk) - layersOfChunk(v - 1 - backward.chunk));
        most = std::max(most, held);
        done += alike;
    }
    return most;
}

/// The parameters and gradients that ZeRO holds unsharded for a while.
std::int64_t unshardedBytes(const LargeRun& run, std::int64_t stageParameters) {
    const ParallelPlan& plan = run.plan;
    if (plan.zero < 2 || plan.shards() == 1) return 0;
    std::int64_t gradients = stageParameters, parameters = stageParameters;
    if (plan.shardsPerLayer()) {
        const std::int64_t layer = run.model.layerParameters() / plan.tensor;
        gradients = std::max(layer, run.model.embeddingParameters() / plan.tensor);
        if (plan.layers.reshardAfterForward)
            parameters = gradients + layer;  // one computes, one is prefetched
    }
    return gradients * plan.gradientBytes() + (plan.zero == 3 ? parameters * kHalfBytes : 0);
}

}  // namespace

std::int64_t partActivationBytes(const LargeRun& run, std::int64_t part) {
    return wholeBytes(LayerActivations(run.model, run.plan).kept *
                      static_cast<double>(run.layersOfPart(part)));
}

RankMemory memoryOfStage(const LargeRun& run, std::int64_t stage) {
    const ParallelPlan& plan = run.plan;
    const std::int64_t whole = run.parametersOfStage(stage),
                       shard = (whole + plan.shards() - 1) / plan.shards();
    const LayerActivations activations(run.model, plan);
    const double loss = stage == plan.pipeline - 1 ? activations.loss : 0,
                 recomputed = activations.layer - activations.kept;
    // The loss is freed before the first layer is recomputed. Both still count in PyTorch, as an allowance
    // for that layer's gradients and for the blocks that the allocator caches.
    const double temporary = plan.fusesKernels() ? std::max(loss, recomputed) : loss + recomputed;
    RankMemory memory{
        .parameters = (plan.zero >= 3 ? shard : whole) * kHalfBytes,
        .gradients = (plan.zero >= 2 ? shard : whole) * plan.gradientBytes(),
        .optimizer = (plan.zero >= 1 ? shard : whole) * kAdamStateBytes,
        .activations = wholeBytes(activations.kept * static_cast<double>(layersInFlight(run, stage))),
        .buffers = wholeBytes(temporary) + unshardedBytes(run, whole),
        .capacity = run.gpu.memoryBytes};
    memory.peak = memory.owned() + memory.activations + memory.buffers;
    return memory;
}

bool fitsInMemory(const LargeRun& run) {
    const std::int64_t stages = run.plan.pipeline;
    // The last stage and the first are most likely to overflow, so the loop starts with them.
    for (std::int64_t i = 0; i < stages; ++i)
        if (!memoryOfStage(run, (i + stages - 1) % stages).fits()) return false;
    return true;
}

}  // namespace rondo
