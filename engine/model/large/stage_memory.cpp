#include "engine/model/large/stage_memory.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "engine/model/large/layer_activations.h"
#include "engine/model/large/passes_in_flight.h"

namespace rondo {

namespace {

/// Saturates, so that the sum of a ledger cannot overflow for any model within the limits.
std::int64_t wholeBytes(double bytes) {
    return std::llround(std::min(bytes, 1e18));
}

/// What the layers of each kind keep for one micro-batch.
class KeptActivations {
  public:
    explicit KeptActivations(const LargeRun& run) : run_(run) {}

    double ofPart(std::int64_t part) {
        return run_.kindsOfPart(part).sum([this](LayerKind kind) {
            double& kept = kept_[kind.index()];
            if (kept == 0) kept = LayerActivations(run_.model, run_.plan, kind).kept;
            return kept;
        });
    }

  private:
    const LargeRun& run_;
    std::array<double, LayerKind::kCount> kept_{};
};

/// The most activations, summed over micro-batches, that a stage holds at one time.
double activationsInFlight(const LargeRun& run, std::int64_t stage) {
    const ParallelPlan& plan = run.plan;
    const std::int64_t inFlight = passesInFlight(plan, stage), p = plan.pipeline, v = plan.chunks;
    KeptActivations kept(run);
    if (v == 1) return static_cast<double>(inFlight) * kept.ofPart(stage);
    std::vector<double> chunks(static_cast<std::size_t>(v));
    for (std::int64_t chunk = 0; double& bytes : chunks) bytes = kept.ofPart(chunk++ * p + stage);
    if (std::ranges::count(chunks, chunks.front()) == v)
        return static_cast<double>(inFlight) * chunks.front();

    // The chunks differ. Groups of forward passes go through them in order, and backward passes in reverse.
    const InterleavedOrder order(p, plan.microBatches, v);
    const auto ofChunk = [&](std::int64_t chunk) { return chunks[static_cast<std::size_t>(chunk)]; };
    double held = 0;
    for (std::int64_t begun = 0; begun < inFlight;) {
        const auto forward = order.at(begun);
        held += static_cast<double>(std::min(forward.leftInChunk, inFlight - begun)) * ofChunk(forward.chunk);
        begun += forward.leftInChunk;
    }
    double most = held;
    // Each backward pass is followed by a forward pass. With equal rounds, this pattern repeats in each
    // round.
    std::int64_t pairs = order.passes() - inFlight;
    if (order.hasEqualRounds()) pairs = std::min(pairs, order.largestRound() * v);
    for (std::int64_t done = 0; done < pairs;) {
        const auto forward = order.at(done + inFlight), backward = order.at(done);
        const std::int64_t alike = std::min({forward.leftInChunk, backward.leftInChunk, pairs - done});
        held += static_cast<double>(alike) * (ofChunk(forward.chunk) - ofChunk(v - 1 - backward.chunk));
        most = std::max(most, held);
        done += alike;
    }
    return most;
}

/// The part of `parameters` that ZeRO divides among several GPUs.
std::int64_t shardable(const ParallelPlan& plan, const LocalParameters& parameters) {
    return (plan.shards() > 1 ? parameters.common : 0) + (plan.expertShards() > 1 ? parameters.routed : 0);
}

/// The parameters and gradients that ZeRO holds unsharded for a while.
std::int64_t unshardedBytes(const LargeRun& run, const LocalParameters& held,
                            const LocalParameters& trained) {
    const ParallelPlan& plan = run.plan;
    if (plan.zero < 2) return 0;
    std::int64_t gradients = shardable(plan, trained), parameters = shardable(plan, held);
    if (plan.shardsPerLayer()) {
        std::int64_t layer = 0, adapters = 0;
        run.model.layerCounts().forEach([&](LayerKind kind, std::int64_t) {
            layer = std::max(layer, shardable(plan, run.wordsOfLayer(kind)));
            adapters = std::max(adapters, run.trainedOfLayer(kind).total());
        });
        const std::int64_t largest = std::max(layer, run.model.embeddingParameters() / plan.tensor);
        gradients = plan.usesLora() ? adapters : largest;
        if (plan.layers.reshardAfterForward) parameters = largest + layer;  // one computes, one is prefetched
    }
    return gradients * plan.gradientBytes() + (plan.zero == 3 ? parameters * kHalfBytes : 0);
}

/// The activations that are needed only for a moment.
double temporaryBytes(const LargeRun& run, std::int64_t stage) {
    const ParallelPlan& plan = run.plan;
    double loss = 0, recomputed = 0;
    run.model.layerCounts().forEach([&](LayerKind kind, std::int64_t) {
        const LayerActivations activations(run.model, plan, kind);
        if (stage == plan.pipeline - 1) loss = activations.loss;
        recomputed = std::max(recomputed, activations.layer - activations.kept);
    });
    // A quantised matrix is expanded to 16 bits for each product.
    if (plan.layers.weightBits < 16)
        recomputed += static_cast<double>(kHalfBytes * run.model.width *
                                          std::max(run.model.mlpWidth, run.model.width)) /
                      static_cast<double>(plan.tensor);
    // The loss is freed before the first layer is recomputed. Both still count in PyTorch, as an allowance
    // for that layer's gradients and for the blocks that the allocator caches.
    return plan.fusesKernels() ? std::max(loss, recomputed) : loss + recomputed;
}

/// What autocast keeps beside the 32-bit weights and gradients. It adds to the peak only if an earlier
/// micro-batch has already left its gradients. Sharded and frozen weights, and the leaner optimisers, work
/// with 16-bit weights directly, and with 32-bit gradients the ledger already has both precisions.
double autocastBytes(const LargeRun& run, std::int64_t stage, const LocalParameters& held) {
    const ParallelPlan& plan = run.plan;
    if (plan.fusesKernels() || plan.usesLora() || plan.layers.offload || plan.layers.optimizerBits < 32 ||
        plan.shards() > 1 || plan.microBatches == 1)
        return 0;
    const auto weights = static_cast<double>(plan.layers.fp32Gradients ? 0 : kHalfBytes * held.total());
    if (plan.layers.recompute != Recomputation::None) return weights;
    // In a layer, the two normalised tensors have 32 bits, and each of the five matrices behind them casts
    // its own input, where 16-bit weights share two.
    constexpr double kMoreHiddenTensors = 5;
    const auto layers = static_cast<double>(run.layersOfStage(stage) * passesInFlight(plan, stage)) /
                        static_cast<double>(plan.chunks);
    return weights + kMoreHiddenTensors * layers * LayerActivations(run.model, plan).input;
}

/// A GPU's part of state that ZeRO shards from the given stage on.
std::int64_t ownedPart(const ParallelPlan& plan, const LocalParameters& parameters,
                       std::int64_t shardedFromStage) {
    if (plan.zero < shardedFromStage) return parameters.total();
    return (parameters.common + plan.shards() - 1) / plan.shards() +
           (parameters.routed + plan.expertShards() - 1) / plan.expertShards();
}

std::int64_t optimizerStateBytes(const ParallelPlan& plan, const LocalParameters& trained) {
    return wholeBytes(static_cast<double>(ownedPart(plan, trained, 1)) * plan.optimizerBytes());
}

/// The gradients that DeepSpeed collects on the GPU before it moves them to the host (`reduce_bucket_size`).
constexpr std::int64_t kOffloadBucket = 500'000'000;

}  // namespace

std::int64_t partActivationBytes(const LargeRun& run, std::int64_t part) {
    return wholeBytes(KeptActivations(run).ofPart(part));
}

RankMemory memoryOfStage(const LargeRun& run, std::int64_t stage) {
    const ParallelPlan& plan = run.plan;
    const LocalParameters held = run.wordsOfStage(stage),
                          trained = plan.usesLora() ? run.trainedOfStage(stage) : held;
    std::int64_t gradients = ownedPart(plan, trained, 2);
    if (plan.offloadsGradients()) gradients = std::min(gradients, kOffloadBucket);
    RankMemory memory{.parameters = ownedPart(plan, held, 3) * kHalfBytes,
                      .gradients = gradients * plan.gradientBytes(),
                      .optimizer = plan.layers.offload ? 0 : optimizerStateBytes(plan, trained),
                      .activations = wholeBytes(activationsInFlight(run, stage)),
                      .buffers = wholeBytes(temporaryBytes(run, stage) + autocastBytes(run, stage, held)) +
                                 unshardedBytes(run, held, trained),
                      .capacity = run.gpu.memoryBytes};
    memory.peak = memory.owned() + memory.activations + memory.buffers;
    return memory;
}

std::int64_t offloadedBytes(const LargeRun& run, std::int64_t stage) {
    if (!run.plan.layers.offload) return 0;
    const LocalParameters trained = run.trainedOfStage(stage);
    return optimizerStateBytes(run.plan, trained) + 4 * ownedPart(run.plan, trained, 1);
}

std::int64_t peakMemory(const LargeRun& run) {
    std::int64_t peak = 0;
    for (std::int64_t stage = 0; stage < run.plan.pipeline; ++stage)
        peak = std::max(peak, memoryOfStage(run, stage).peak);
    return peak;
}

bool fitsInMemory(const LargeRun& run) {
    const std::int64_t stages = run.plan.pipeline;
    // The last stage and the first are most likely to overflow, so the loop starts with them.
    for (std::int64_t i = 0; i < stages; ++i)
        if (!memoryOfStage(run, (i + stages - 1) % stages).fits()) return false;
    return true;
}

std::int64_t peakWithPyTorchDefaults(const LargeRun& run, std::int64_t stage, const RankMemory& ledger) {
    constexpr std::int64_t kFloatBytes = 4;
    const ParallelPlan& plan = run.plan;
    if (plan.fusesKernels() || plan.usesLora() || plan.layers.offload || plan.layers.optimizerBits < 32)
        return ledger.peak;
    // Under autocast, weights and gradients have 32 bits. The two moments and the temporary make three more.
    const LocalParameters held = run.wordsOfStage(stage);
    const std::int64_t update = kFloatBytes * (ownedPart(plan, held, 2) * 2 + ownedPart(plan, held, 1) * 3);
    const bool usesDdp = plan.zero < 2 && plan.weightReplicas() > 1;
    return std::max(ledger.peak, update) + (usesDdp ? kFloatBytes * held.total() : 0);
}

}  // namespace rondo
