#pragma once

#include <span>
#include <string_view>

#include "engine/model/language_model.h"
#include "engine/planner/config_keys.h"

namespace rondo {

/// How transformers builds a causal language model from a config.json with this `model_type`.
struct ModelType {
    /// The values of omitted keys.
    struct Defaults {
        std::int64_t layers, width, heads;
        std::int64_t kvHeads;   ///< 0: as many as the heads
        std::int64_t mlpWidth;  ///< 0: four times the width
        std::int64_t vocabulary, context;
        bool tiedEmbeddings = false;
    };
    /// Which keys the type reads.
    struct Keys {
        std::string_view mlpWidth = "intermediate_size";
        bool groupedQueries = true;  ///< num_key_value_heads and head_dim
    };

    std::string_view name;
    Defaults defaults;
    DecoderParts parts = {};
    /// Applies the keys that switch parts on or off; may be null.
    void (*readOptions)(const ConfigKeys&, LanguageModel&) = nullptr;
    Keys keys = {};
    bool mixture = false;  ///< it reads the keys of experts
};

/// Reads `attention_bias`, for all four projections.
void readAttentionBias(const ConfigKeys& config, LanguageModel& model);

/// The types whose layers may differ: mixtures of experts, latent attention and hybrid attention.
std::span<const ModelType> mixedModelTypes();
/// All types, in alphabetical order.
std::span<const ModelType> modelTypes();
/// For a multimodal type, this is the type of its language model. Null if the name is unknown.
const ModelType* findModelType(std::string_view name);

}  // namespace rondo
