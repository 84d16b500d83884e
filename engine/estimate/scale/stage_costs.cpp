#include "engine/estimate/scale/stage_costs.h"

#include <algorithm>

namespace rondo {

namespace {

void addPasses(PassCost& sum, const PassCost& pass, double count) {
    for (double PassCost::*piece : {&PassCost::compute, &PassCost::recompute, &PassCost::tensorTransfer,
                                    &PassCost::shardTransfer, &PassCost::tensorBytes, &PassCost::shardBytes})
        sum.*piece += count * pass.*piece;
}

}  // namespace

StageCosts::StageCosts(const LargeRun& run)
    : run_(run),
      activations_(run.model, run.plan),
      tensorRanks_(GpuGroup::tensorRanks(run)),
      shards_(GpuGroup::shards(run)),
      copies_(GpuGroup::copies(run)) {
    const LanguageModel& model = run.model;
    // Without FlashAttention, attention consists of matrix products and the memory traffic of its scores.
    const bool flash = run.plan.layers.flashAttention;
    const double attentionSlowdown = flash ? run.gpu.efficiency.matmul / run.gpu.efficiency.attention : 1;
    layer_ = unit(model.layerFlops() + (attentionSlowdown - 1) * model.attentionFlops(),
                  model.layerParameters(), activations_.layer);
    addTensorAllReduces(layer_.forward, 2);
    addTensorAllReduces(layer_.backward, 2);
    if (run.plan.layers.recompute == Recomputation::Full) {
        layer_.backward.recompute = layer_.forward.compute;
        addTensorAllReduces(layer_.backward, 2);
    } else if (run.plan.layers.recompute == Recomputation::Selective) {
        layer_.backward.recompute =
            unit(flash ? 0 : model.attentionFlops(), 0, activations_.layer - activations_.kept)
                .forward.compute;
    }
    addSharding(layer_, model.layerParameters());

    // Both ends are sharded along the vocabulary. The embedding only looks up rows.
    embedding_ = unit(0, 0, activations_.hidden);
    addTensorAllReduces(embedding_.forward, 1);
    addSharding(embedding_, model.embeddingParameters());
    head_ = unit(model.headFlops(), model.tokenParameters(), activations_.logits);
    addTensorAllReduces(head_.backward, 1);
    addSharding(head_, model.headParameters());
}

StageCosts::Passes StageCosts::unit(double flops, std::int64_t parameters, double activationBytes) const {
    const Gpu& gpu = run_.gpu;
    const auto ranks = static_cast<double>(run_.plan.tensor);
    const double arithmetic =
        flops * static_cast<double>(run_.plan.microBatch) / ranks / (gpu.peakFlops * gpu.efficiency.matmul);
    const double elementwise = gpu.efficiency.memoryTraffic * activationBytes / gpu.memoryBandwidth;
    // Each pass reads the weights, and the backward pass also reads and writes the accumulated gradients.
    // That is why small micro-batches are less efficient.
    const double perParameterByte = static_cast<double>(parameters) / ranks / gpu.memoryBandwidth;
    const auto backwardBytes = static_cast<double>(kHalfBytes + 2 * run_.plan.gradientBytes());
    return {{.compute = arithmetic + elementwise + perParameterByte * kHalfBytes},
            {.compute = 2 * (arithmetic + elementwise) + perParameterByte * backwardBytes}};
}

void StageCosts::addTensorAllReduces(PassCost& pass, double count) const {
    pass.tensorTransfer += 2 * count * tensorRanks_.gatherSeconds(activations_.hidden);
    pass.tensorBytes += 2 * count * tensorRanks_.gatherBytes(activations_.hidden);
}

void StageCosts::addSharding(Passes& passes, std::int64_t parameters) const {
    const ParallelPlan& plan = run_.plan;
    if (!plan.shardsPerLayer()) return;
    // With prefetch, a layer's collectives run while its neighbour computes.
    const auto overlap = [&](PassCost& pass, std::int64_t bytesPerParameter) {
        if (bytesPerParameter == 0) return;
        const double bytes =
            static_cast<double>(parameters * bytesPerParameter) / static_cast<double>(plan.tensor);
        pass.shardTransfer = std::max(0.0, shards_.gatherSeconds(bytes) - pass.seconds());
        pass.shardBytes = shards_.gatherBytes(bytes);
    };
    const std::int64_t gathered = plan.zero == 3 ? kHalfBytes : 0;
    overlap(passes.forward, gathered);
    overlap(passes.backward, (plan.layers.reshardAfterForward ? gathered : 0) + plan.gradientBytes());
}

PassCost StageCosts::pass(std::int64_t part, PassCost Passes::*direction, std::int64_t receiver) const {
    const ParallelPlan& plan = run_.plan;
    PassCost sum;
    addPasses(sum, layer_.*direction, static_cast<double>(run_.layersOfPart(part)));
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
double StageCosts::exposedSeconds(double gradientTransfer, std::int64_t stage) const {
    const LanguageModel& model = run_.model;
    const std::int64_t last = std::max(model.layerParameters(), stage == 0 ? model.embeddingParameters() : 0);
    const double lastFraction =
        static_cast<double>(last) / static_cast<double>(run_.parametersOfStage(stage) * run_.plan.tensor);
    const double computing = static_cast<double>(run_.layersOfStage(stage)) *
                             (layer_.backward.compute + layer_.backward.recompute);
    return std::max(gradientTransfer - computing, gradientTransfer * std::min(1.0, lastFraction));
}

StepEndCost StageCosts::stepEnd(std::int64_t stage) const {
    const ParallelPlan& plan = run_.plan;
    const auto parameters = static_cast<double>(run_.parametersOfStage(stage));
    const auto gradientBytes = static_cast<double>(plan.gradientBytes());
    // The gradients are reduce-scattered among the shards, and each shard is all-reduced among its copies.
    const double updated = parameters / static_cast<double>(plan.shards());
    StepEndCost end{.gradientTransfer = 2 * copies_.gatherSeconds(updated * gradientBytes),
                    .gradientBytes = 2 * copies_.gatherBytes(updated * gradientBytes)};
    if (!plan.shardsPerLayer()) {
        end.gradientTransfer += shards_.gatherSeconds(parameters * gradientBytes);
        end.gradientBytes += shards_.gatherBytes(parameters * gradientBytes);
    }
    if (plan.overlapsGradients()) end.gradientTransfer = exposedSeconds(end.gradientTransfer, stage);
    if (run_.model.tiedEmbeddings && plan.pipeline > 1 && (stage == 0 || stage == plan.pipeline - 1)) {
        const double bytes = static_cast<double>(run_.model.tokenParameters()) * gradientBytes /
                             static_cast<double>(plan.tensor);
        end.gradientTransfer += stageMessageSeconds(run_, 0, plan.pipeline - 1, bytes);
        end.gradientBytes += bytes;
    }

    // The optimiser reads and writes all state of the parameters that it updates.
    end.update = 2 * updated * (kHalfBytes + gradientBytes + kAdamStateBytes) / run_.gpu.memoryBandwidth;

    if (plan.zero > 0 && !(plan.zero == 3 && plan.shardsPerLayer())) {
        end.parameterTransfer = shards_.gatherSeconds(parameters * kHalfBytes);
        end.parameterBytes = shards_.gatherBytes(parameters * kHalfBytes);
    }
    return end;
}

}  // namespace rondo
