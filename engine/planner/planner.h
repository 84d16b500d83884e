#pragma once

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/model/large/plan_estimate.h"
#include "engine/model/large/plan_rules.h"

namespace rondo {

/// A model, a cluster and a batch, and the choices that the user has fixed.
struct PlanRequest {
    LanguageModel model;
    GpuSpec gpu;
    std::optional<double> memoryGb;  ///< replaces the GPU's capacity
    std::int64_t devices = 8;
    std::int64_t batch = 64;  ///< the global batch, in sequences

    // The planner tries every value of each choice that is left empty.
    std::optional<std::int64_t> tensor, pipeline, microBatch, chunks, zero;
    std::optional<Recomputation> recompute;
    // These are never searched. If they are empty, both are on, except as isPlannedAsPublished() says.
    std::optional<bool> sequenceParallel, flashAttention;
    std::optional<std::int64_t> gradientBits;  ///< 16 or 32; by default 32 in Megatron-LM and 16 in PyTorch
    bool reshardAfterForward = true;
    Framework framework = Framework::Auto;
    std::optional<bool> overlapGradients;
    std::optional<std::int64_t> shardGroup;

    std::optional<double> tokens, price;  ///< of the whole training, and per GPU-hour

    /// If empty, e is searched for a mixture of experts, and c for long sequences (plan_search.h).
    std::optional<std::int64_t> context, expert;
    std::optional<std::int64_t> loraRank;
    std::optional<double> imbalance;

    // The other ways to save memory, as in LayerOptions.
    LoraTargets loraTargets = LoraTargets::Attention;
    std::int64_t weightBits = 16, optimizerBits = 32;
    bool offload = false;

    bool operator==(const PlanRequest&) const = default;
};

/// True for a GPT larger than GPT-2. It takes the defaults of the Megatron-LM papers, which measured such
/// models: no FlashAttention, 16-bit gradients, and with full recomputation no sequence parallelism unless it
/// needs it to fit.
bool isPlannedAsPublished(const LanguageModel& model);
/// The options that all plans of a request share.
LayerOptions layerOptionsOf(const PlanRequest& request);

struct RankedPlan {
    ParallelPlan plan;
    PlanEstimate estimate;
};

/// Choices that give no valid plan, such as "t = 16, 32", and the reason as a sentence.
struct RejectedChoice {
    std::string choice, reason;
};

struct PlanList {
    /// All valid plans: those that fit, fastest first, then the others, nearest to fitting first.
    std::vector<RankedPlan> plans;
    std::size_t fitting = 0;
    std::vector<RejectedChoice> rejected;
};

inline constexpr std::int64_t kMaxPlannedBatch = 1'000'000, kMaxPlannedChunks = 64;
inline constexpr double kMaxPlannedTokens = 1e18, kMaxGpuHourPrice = 1e9;
/// The most plans that a search compares, and the most pipeline passes that it simulates for them.
inline constexpr std::int64_t kMaxSearchedPlans = 100'000, kMaxSearchedPasses = 20'000'000'000;

/// Lists the plans for a request, which usually takes some milliseconds. Problems, named by `names`: a value
/// or the search past its limit, an invalid shape, or fixed choices that leave no valid plan, with the
/// nearest valid values. Values that `names` lacks are named by their keys in the settings, such as "width"
/// and "gpu.tflops". A search that is stopped is a problem too.
Result<PlanList> planTraining(const PlanRequest& request, const PlanFieldNames& names,
                              const std::stop_token& stop = {});

LargeRun largeRunOf(const PlanRequest& request, const ParallelPlan& plan);
/// The settings of a run that simulates one step of the plan.
RunSpec settingsOf(const PlanRequest& request, const ParallelPlan& plan);

}  // namespace rondo
