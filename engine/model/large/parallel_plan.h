#pragma once

#include <cstdint>
#include <numeric>
#include <optional>

#include "engine/base/result.h"
#include "engine/model/language_model.h"
#include "engine/model/large/gpu.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Bytes per parameter in mixed precision. Adam's state is a 32-bit copy of the parameter and two moments.
inline constexpr std::int64_t kHalfBytes = 2, kAdamStateBytes = 12;

/// True for the ways to save memory that come from bitsandbytes and DeepSpeed.
inline bool needsPyTorch(const LayerOptions& layers) {
    return layers.weightBits < 16 || layers.optimizerBits < 32 || layers.offload;
}

/// How the training of a large model is divided among GPUs. Tensor ranks are neighbours, then follow the
/// context ranks, the replicas and the stages, as in Megatron-LM. The routed experts are divided
/// independently of these: each `expert` neighbouring GPUs of a stage hold one copy of them, and no expert is
/// split.
struct ParallelPlan {
    std::int64_t tensor = 1, pipeline = 1, data = 1;
    std::int64_t microBatch = 1;    ///< sequences (b)
    std::int64_t microBatches = 1;  ///< of each replica in a step (m)
    std::int64_t chunks = 1;        ///< of each stage (v). The schedule is 1F1B, interleaved if v > 1
    std::int64_t zero = 0;
    LayerOptions layers;
    std::int64_t shardGroup = 0;  ///< the replicas over which ZeRO shards; 0 for all
    std::int64_t context = 1, expert = 1;

    std::int64_t stageGpus() const { return tensor * context * data; }
    std::int64_t gpus() const { return stageGpus() * pipeline; }
    /// Context ranks hold the same weights, so for gradients and ZeRO they count as replicas.
    std::int64_t weightReplicas() const { return context * data; }
    std::int64_t expertReplicas() const { return stageGpus() / expert; }
    std::int64_t globalBatch() const { return microBatch * microBatches * data; }
    /// Part c·p + s of the model is chunk c of stage s.
    std::int64_t parts() const { return pipeline * chunks; }
    /// The replicas that share one copy of the optimiser state.
    std::int64_t shards() const { return zero == 0 ? 1 : shardGroup > 0 ? shardGroup : weightReplicas(); }
    /// The same for the routed experts. With hybrid sharding, these are their copies within a shard group.
    std::int64_t expertShards() const {
        return zero == 0 ? 1 : tensor * shards() / std::gcd(tensor * shards(), expert);
    }
    /// False for DDP, ZeRO and FSDP, which only wrap a model.
    bool splitsModel() const { return tensor * context * pipeline * expert > 1; }
    bool isHybrid() const { return zero > 0 && shards() < weightReplicas(); }
    /// True if ZeRO reduces, and in stage 3 gathers, layer by layer in every micro-batch. A pipeline instead
    /// keeps its layers unsharded for the whole step, since it would gather them for each micro-batch.
    bool shardsPerLayer() const { return zero >= 2 && shards() > 1 && pipeline == 1; }
    /// True for Megatron-LM. By default it runs the plans with model parallelism, and PyTorch runs data
    /// parallelism and FSDP, also with tensor ranks.
    bool fusesKernels() const {
        if (layers.framework != Framework::Auto) return layers.framework == Framework::Megatron;
        return !needsPyTorch(layers) && (expert > 1 || (splitsModel() && !shardsPerLayer()));
    }
    /// True if the speed is that of Megatron-Core. The measured dense runs with ZeRO-2 or ZeRO-3 used
    /// PyTorch's FSDP and its slower kernels, even where they fused others to save memory.
    bool usesTunedKernels() const { return fusesKernels() && (zero < 2 || expert > 1); }
    /// True if each layer's gradients move to the host as soon as they are computed, as in ZeRO-Offload.
    bool offloadsGradients() const {
        return layers.offload && pipeline == 1 && (zero >= 2 || weightReplicas() == 1);
    }
    bool usesLora() const { return layers.loraRank > 0; }
    /// The load of the busiest expert rank as a multiple of the mean.
    double expertLoad() const { return expert > 1 ? layers.imbalance : 1; }
    bool overlapsGradients() const { return layers.overlapGradients.value_or(!fusesKernels()); }
    std::int64_t gradientBytes() const { return layers.fp32Gradients ? 4 : 2; }  ///< per parameter
    double optimizerBytes() const;  ///< per trained parameter, on the GPU or on the host
    bool operator==(const ParallelPlan&) const = default;
};

/// Parameters on one GPU, before ZeRO shards them. The routed experts have other replicas than the rest.
struct LocalParameters {
    std::int64_t common = 0, routed = 0;
    std::int64_t total() const { return common + routed; }
};

/// The parameters of a whole model that are trained: all, or LoRA's adapters.
std::int64_t trainedParameters(const LanguageModel& model, const LayerOptions& layers);

/// The inputs of the memory and time estimates.
struct LargeRun {
    LanguageModel model;
    Gpu gpu;
    ParallelPlan plan;

    /// True if some group of tensor ranks lies on more than one machine.
    bool tensorSpansMachines() const {
        return plan.gpus() > gpu.perMachine && gpu.perMachine % plan.tensor != 0;
    }
    /// The transformer layers in a part. The first part also has the embedding, and the last one the output
    /// layer. If the layers do not divide evenly, the parts at the two ends have one fewer.
    std::int64_t layersOfPart(std::int64_t part) const;
    std::int64_t layersOfStage(std::int64_t stage) const;
    LayerCounts kindsOfPart(std::int64_t part) const;
    LayerCounts kindsOfStage(std::int64_t stage) const;
    LocalParameters parametersOfLayer(LayerKind kind) const;
    /// The last of several stages has its own copy of a tied embedding.
    LocalParameters parametersOfStage(std::int64_t stage) const;
    /// Those that have gradients and optimiser state: all, or LoRA's adapters.
    LocalParameters trainedOfLayer(LayerKind kind) const;
    LocalParameters trainedOfStage(std::int64_t stage) const;
    /// The 16-bit words in which the parameters are stored. Quantised weights share words.
    LocalParameters wordsOfLayer(LayerKind kind) const;
    LocalParameters wordsOfStage(std::int64_t stage) const;
};

/// Empty unless the settings are those of a language model with the large_model algorithm. They need not be
/// valid.
std::optional<LargeRun> largeRunOf(const RunSpec& spec);

}  // namespace rondo
