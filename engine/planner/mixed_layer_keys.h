#pragma once

#include "engine/model/language_model.h"
#include "engine/planner/config_keys.h"

namespace rondo {

// The groups of keys in a config.json that describe experts and other kinds of attention. A key that is
// omitted takes the value of `usual`, or else keeps the one that `model` has.

/// Reads the number of routed experts and of those per token, under any of their names.
void readExpertCounts(const ConfigKeys& config, LanguageModel& model);
/// Also reads `moe_intermediate_size` and the groups.
void readExperts(const ConfigKeys& config, LanguageModel& model);
/// Shared experts that have the width of a routed one.
void readSharedExperts(const ConfigKeys& config, LanguageModel& model, std::int64_t usual);
/// `first_k_dense_replace`
LayerSet leadingDenseLayers(const ConfigKeys& config, const LanguageModel& model, std::int64_t usual);
/// `mlp_layer_types`
std::optional<LayerSet> listedDenseLayers(const ConfigKeys& config, const LanguageModel& model);
/// `layer_types`
std::optional<LayerSet> listedLinearLayers(const ConfigKeys& config, const LanguageModel& model);
void readLatentAttention(const ConfigKeys& config, LanguageModel& model);

/// The parameters of a Gated DeltaNet, the linear attention of Qwen3-Next.
std::int64_t gatedDeltaNetParameters(const ConfigKeys& config, const LanguageModel& model);
/// The parameters of Kimi Delta Attention.
std::int64_t kimiDeltaParameters(const ConfigKeys& config, const LanguageModel& model);
std::int64_t mamba2Parameters(const ConfigKeys& config, const LanguageModel& model);
/// The parameters of the indexer of DeepSeek Sparse Attention.
std::int64_t indexerParameters(const ConfigKeys& config, const LanguageModel& model, std::int64_t usualHeads);

}  // namespace rondo
