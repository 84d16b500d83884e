#include "engine/model/large/stage_costs.h"

#include <algorithm>
#include <utility>

namespace rondo {

namespace {

void addPasses(PassCost& sum, const PassCost& pass, double count) {
    for (double PassCost::*piece :
         {&PassCost::compute, &PassCost::recompute, &PassCost::tensorTransfer, &PassCost::expertTransfer,
          &PassCost::contextTransfer, &PassCost::shardTransfer, &PassCost::tensorBytes,
          &PassCost::expertBytes, &PassCost::contextBytes, &PassCost::shardBytes})
        sum.*piece += count * pass.*piece;
}

/// After each block, ring attention reads the block's 16-bit output, and updates the 32-bit total.
constexpr double kMergeBytesPerValue = 10;
/// The bandwidth that is assumed for a host's memory, which limits an optimiser on its CPU.
constexpr double kHostBandwidth = 100e9;

/// The host's time for a forward pass. A dense layer with fused kernels has too few of them to matter.
double launchSeconds(const LargeRun& run, LayerKind kind) {
    const GpuEfficiency& efficiency = run.gpu.efficiency;
    if (!kind.experts) return run.plan.fusesKernels() ? 0 : efficiency.launchSeconds;
    return efficiency.launchSeconds + efficiency.expertLaunchSeconds *
                                          static_cast<double>(run.model.parts.experts.count) /
                                          static_cast<double>(run.plan.expert);
}

/// The inputs and outputs of a layer's adapters, which PEFT computes in 32 bits.
double adapterBytes(const LargeRun& run, const LocalParameters& trained) {
    const ParallelPlan& plan = run.plan;
    if (!plan.usesLora()) return 0;
    const auto tokens =
        static_cast<double>(run.model.sequence * plan.microBatch) / static_cast<double>(plan.context);
    return 4 * tokens * static_cast<double>(trained.common) / static_cast<double>(plan.layers.loraRank);
}

double updateSecondsPerParameter(const LargeRun& run) {
    const ParallelPlan& plan = run.plan;
    const auto gradientBytes = static_cast<double>(plan.gradientBytes());
    // The optimiser reads and writes all state of the parameters that it updates.
    const double traffic = 2 * (kHalfBytes + gradientBytes + plan.optimizerBytes());
    if (!plan.layers.offload) return traffic / run.gpu.memoryBandwidth;
    const auto gradientCopies = static_cast<double>(plan.offloadsGradients() ? plan.microBatches : 1);
    return (gradientCopies * gradientBytes + kHalfBytes) / kPcieBandwidth +
           traffic * static_cast<double>(std::min(plan.gpus(), run.gpu.perMachine)) / kHostBandwidth;
}

}  // namespace

StageCosts::StageCosts(const LargeRun& run)
    : run_(run),
      activations_(run.model, run.plan),
      tensorRanks_(GpuGroup::tensorRanks(run)),
      shards_(GpuGroup::shards(run)),
      copies_(GpuGroup::copies(run)),
      expertShards_(GpuGroup::expertShards(run)),
      expertCopies_(GpuGroup::expertCopies(run)) {
    const LanguageModel& model = run.model;
    const ParallelPlan& plan = run.plan;
    model.layerCounts().forEach(
        [this](LayerKind kind, std::int64_t) { layers_[kind.index()] = layerPasses(kind); });

    // Both ends are sharded along the vocabulary. The embedding only looks up rows.
    const auto shardEnd = [&](Passes& passes, std::int64_t parameters) {
        const LocalParameters held{parameters / plan.tensor, 0};
        addSharding(passes, held, plan.usesLora() ? LocalParameters() : held);
    };
    embedding_ = computePasses({.activationBytes = activations_.hidden});
    addTensorAllReduces(embedding_.forward, 1);
    shardEnd(embedding_, model.embeddingParameters());
    const double output = static_cast<double>(model.tokenParameters()) / static_cast<double>(plan.tensor);
    head_ = computePasses({.matrixFlops = model.headFlops(),
                           .activationBytes = activations_.logits,
                           .parameters = output,
                           .trained = plan.usesLora() ? 0 : output});
    addTensorAllReduces(head_.backward, 1);
    shardEnd(head_, model.headParameters());
}

StageCosts::Passes StageCosts::layerPasses(LayerKind kind) const {
    const LanguageModel& model = run_.model;
    const ParallelPlan& plan = run_.plan;
    const LayerActivations activations(model, plan, kind);
    const LocalParameters held = run_.parametersOfLayer(kind), words = run_.wordsOfLayer(kind),
                          trained = run_.trainedOfLayer(kind);
    const double attention = model.attentionFlops(kind);
    // The experts' outputs are written too, although they need not be kept.
    const double expertOutputs = activations.routed * static_cast<double>(model.parts.experts.perToken);
    Passes passes = computePasses(
        {.matrixFlops =
             model.layerFlops(kind) - attention + (plan.expertLoad() - 1) * model.routedFlops(kind),
         .attentionFlops = attention,
         .activationBytes =
             activations.layer + (plan.fusesKernels() ? expertOutputs : 0) + adapterBytes(run_, trained),
         // A quantised weight is read, written in 16 bits, and read again.
         .parameters =
             static_cast<double>(words.total() + (plan.layers.weightBits < 16 ? 2 * held.total() : 0)),
         .trained = static_cast<double>(trained.total())});
    for (PassCost* pass : {&passes.forward, &passes.backward}) {
        const double work = pass == &passes.forward ? 1 : 2;
        pass->compute = std::max(pass->compute, work * launchSeconds(run_, kind));
        // Routed experts need no all-reduce, since each tensor rank routes its own part of the sequence.
        addTensorAllReduces(*pass, model.commonMlpWidth(kind) > 0 ? 2 : 1);
        addRing(*pass, kind, work);
        if (kind.experts) addAllToAlls(*pass, activations.routed);
    }
    if (plan.layers.recompute == Recomputation::Full) {
        PassCost repeated = passes.forward;
        repeated.recompute = std::exchange(repeated.compute, 0);
        addPasses(passes.backward, repeated, 1);
    } else if (plan.layers.recompute == Recomputation::Selective) {
        passes.backward.recompute =
            computePasses({.attentionFlops = plan.layers.flashAttention ? 0 : attention,
                           .activationBytes = activations.layer - activations.kept})
                .forward.compute;
    }
    addSharding(passes, words, trained);
    return passes;
}

/// Without FlashAttention, attention consists of matrix products and the memory traffic of its scores.
double StageCosts::attentionSeconds(double flops) const {
    if (!run_.plan.layers.flashAttention) return matmulSeconds(flops);
    return flopsPerGpu(flops) / (run_.gpu.peakFlops * run_.gpu.efficiency.attention);
}

double StageCosts::matmulSeconds(double flops) const {
    const GpuEfficiency& efficiency = run_.gpu.efficiency;
    return flopsPerGpu(flops) /
           (run_.gpu.peakFlops * (run_.plan.usesTunedKernels() ? efficiency.tunedMatmul : efficiency.matmul));
}

/// Zigzag partitioning gives all context ranks the same part of the causal attention.
double StageCosts::flopsPerGpu(double ofSequence) const {
    const ParallelPlan& plan = run_.plan;
    return ofSequence * static_cast<double>(plan.microBatch) /
           static_cast<double>(plan.tensor * plan.context);
}

StageCosts::Passes StageCosts::computePasses(const Unit& unit) const {
    const Gpu& gpu = run_.gpu;
    const double matrices = matmulSeconds(unit.matrixFlops);
    const double rest = attentionSeconds(unit.attentionFlops) +
                        gpu.efficiency.memoryTraffic * unit.activationBytes / gpu.memoryBandwidth;
    // Each pass reads the weights, and the backward pass also reads and writes the accumulated gradients.
    // That is why small micro-batches are less efficient.
    const double weights = unit.parameters * kHalfBytes / gpu.memoryBandwidth;
    const double gradients =
        2 * unit.trained * static_cast<double>(run_.plan.gradientBytes()) / gpu.memoryBandwidth;
    const double backwardProducts = run_.plan.usesLora() ? 1 : 2;
    return {{.compute = matrices + rest + weights},
            {.compute = backwardProducts * matrices + 2 * rest + weights + gradients}};
}

void StageCosts::addTensorAllReduces(PassCost& pass, double count) const {
    pass.tensorTransfer += 2 * count * tensorRanks_.gatherSeconds(activations_.hidden);
    pass.tensorBytes += 2 * count * tensorRanks_.gatherBytes(activations_.hidden);
}

/// One all-to-all dispatches the tokens, and another combines the results.
void StageCosts::addAllToAlls(PassCost& pass, double tokenBytes) const {
    const GpuGroup ranks = GpuGroup::expertRanks(run_);
    const ExpertParts& experts = run_.model.parts.experts;
    pass.expertTransfer += 2 * ranks.dispatchSeconds(tokenBytes, experts);
    pass.expertBytes += 2 * ranks.gatherBytes(tokenBytes * static_cast<double>(experts.perToken));
}

/// While a rank attends to one block of keys and values, it sends that block on. The backward pass sends
/// their gradients too and computes twice as long, so its `factor` is 2.
void StageCosts::addRing(PassCost& pass, LayerKind kind, double factor) const {
    if (run_.plan.context == 1 || kind.linearAttention) return;
    const LanguageModel& model = run_.model;
    const auto blocks = static_cast<double>(run_.plan.context);
    const double tokens =
        activations_.hidden / static_cast<double>(kHalfBytes * model.width * run_.plan.tensor);
    const double bytes =
        factor * tokens * static_cast<double>(kHalfBytes * (model.keyWidth() + model.valueWidth()));
    const double computing = factor * attentionSeconds(model.attentionFlops(kind)) / blocks;
    pass.contextTransfer +=
        (blocks - 1) * std::max(0.0, GpuGroup::contextRanks(run_).shiftSeconds(bytes) - computing);
    pass.contextBytes += (blocks - 1) * bytes;
    pass.compute += (blocks - 1) * factor * tokens * static_cast<double>(model.outputWidth()) *
                    kMergeBytesPerValue / run_.gpu.memoryBandwidth;
}

void StageCosts::addSharding(Passes& passes, const LocalParameters& held,
                             const LocalParameters& trained) const {
    const ParallelPlan& plan = run_.plan;
    if (!plan.shardsPerLayer()) return;
    // With prefetch, a layer's collectives run while its neighbour computes.
    const auto overlap = [&](PassCost& pass, std::int64_t parameterBytes, std::int64_t gradientBytes) {
        const auto common =
                       static_cast<double>(held.common * parameterBytes + trained.common * gradientBytes),
                   routed =
                       static_cast<double>(held.routed * parameterBytes + trained.routed * gradientBytes);
        const double seconds = shards_.gatherSeconds(common) + expertShards_.gatherSeconds(routed);
        pass.shardTransfer = std::max(0.0, seconds - pass.seconds());
        pass.shardBytes = shards_.gatherBytes(common) + expertShards_.gatherBytes(routed);
    };
    const std::int64_t gathered = plan.zero == 3 ? kHalfBytes : 0;
    overlap(passes.forward, gathered, 0);
    overlap(passes.backward, plan.layers.reshardAfterForward ? gathered : 0, plan.gradientBytes());
}

PassCost StageCosts::pass(std::int64_t part, PassCost Passes::*direction, std::int64_t receiver) const {
    const ParallelPlan& plan = run_.plan;
    PassCost sum;
    run_.kindsOfPart(part).forEach([&](LayerKind kind, std::int64_t count) {
        addPasses(sum, layers_[kind.index()].*direction, static_cast<double>(count));
    });
    if (part == 0) addPasses(sum, embedding_.*direction, 1);
    if (part == plan.parts() - 1) addPasses(sum, head_.*direction, 1);
    if (receiver < 0 || receiver == plan.parts()) return sum;

    // Each tensor rank sends only its slice. Without sequence parallelism, the receivers all-gather the
    // slices.
    sum.sendBytes = activations_.hidden / static_cast<double>(plan.tensor);
    sum.send = stageMessageSeconds(run_, part % plan.pipeline, receiver % plan.pipeline, sum.sendBytes);
    if (!plan.layers.sequenceParallel) addTensorAllReduces(sum, 0.5);
    return sum;
}

PassCost StageCosts::forward(std::int64_t part) const {
    return pass(part, &Passes::forward, part + 1);
}

PassCost StageCosts::backward(std::int64_t part) const {
    return pass(part, &Passes::backward, part - 1);
}

/// Gradients are reduced during the last micro-batch's backward pass, except those that it computes last.
double StageCosts::exposedSeconds(double gradientTransfer, std::int64_t stage, std::int64_t trained) const {
    const ParallelPlan& plan = run_.plan;
    std::int64_t last = stage == 0 && !plan.usesLora() ? run_.model.embeddingParameters() / plan.tensor : 0;
    const double computing = run_.kindsOfStage(stage).sum([&](LayerKind kind) {
        last = std::max(last, run_.trainedOfLayer(kind).total());
        const PassCost& backward = layers_[kind.index()].backward;
        return backward.compute + backward.recompute;
    });
    const double lastFraction = last < trained ? static_cast<double>(last) / static_cast<double>(trained) : 1;
    return std::max(gradientTransfer - computing, gradientTransfer * lastFraction);
}

StepEndCost StageCosts::stepEnd(std::int64_t stage) const {
    const ParallelPlan& plan = run_.plan;
    const LocalParameters trained = run_.trainedOfStage(stage);
    const auto gradientBytes = static_cast<double>(plan.gradientBytes());
    StepEndCost end;
    // The gradients are reduce-scattered among the shards, and each shard is all-reduced among its copies.
    const auto add = [&](std::int64_t count, const GpuGroup& shards, const GpuGroup& copies) {
        const auto parameters = static_cast<double>(count);
        const double updated = parameters / shards.size();
        end.gradientTransfer += 2 * copies.gatherSeconds(updated * gradientBytes);
        end.gradientBytes += 2 * copies.gatherBytes(updated * gradientBytes);
        if (!plan.shardsPerLayer()) {
            end.gradientTransfer += shards.gatherSeconds(parameters * gradientBytes);
            end.gradientBytes += shards.gatherBytes(parameters * gradientBytes);
        }
        end.update += updated * updateSecondsPerParameter(run_);
        if (plan.zero == 3 && plan.shardsPerLayer()) return;
        end.parameterTransfer += shards.gatherSeconds(parameters * kHalfBytes);
        end.parameterBytes += shards.gatherBytes(parameters * kHalfBytes);
    };
    add(trained.common, shards_, copies_);
    add(trained.routed, expertShards_, expertCopies_);
    if (plan.overlapsGradients())
        end.gradientTransfer = exposedSeconds(end.gradientTransfer, stage, trained.total());
    const bool holdsTiedCopy =
        run_.model.tiedEmbeddings && plan.pipeline > 1 && (stage == 0 || stage == plan.pipeline - 1);
    if (holdsTiedCopy && !plan.usesLora()) {
        const double bytes = static_cast<double>(run_.model.tokenParameters()) * gradientBytes /
                             static_cast<double>(plan.tensor);
        end.gradientTransfer += stageMessageSeconds(run_, 0, plan.pipeline - 1, bytes);
        end.gradientBytes += bytes;
    }
    return end;
}

}  // namespace rondo
