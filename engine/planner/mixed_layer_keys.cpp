#include "engine/planner/mixed_layer_keys.h"

#include <algorithm>

namespace rondo {

namespace {

constexpr std::int64_t kMaxHeads = 1024, kMaxHeadSize = 2048, kMaxLatentRank = 1 << 16, kMaxConvolution = 64;

}  // namespace

void readExpertCounts(const ConfigKeys& config, LanguageModel& model) {
    ExpertParts& experts = model.parts.experts;
    experts.count = config.sizeOr({"num_experts", "num_local_experts", "n_routed_experts", "moe_num_experts"},
                                  experts.count, kMaxExperts, 0);
    if (experts.count == 0) return;
    experts.perToken =
        config.sizeOr({"num_experts_per_tok", "num_experts_per_token", "moe_k", "moe_topk", "top_k_experts"},
                      experts.perToken, experts.count);
}

void readExperts(const ConfigKeys& config, LanguageModel& model) {
    readExpertCounts(config, model);
    ExpertParts& experts = model.parts.experts;
    experts.width = config.sizeOr({"moe_intermediate_size"}, experts.width, kMaxExpertWidth);
    experts.latentWidth =
        config.size({"routed_expert_hidden_size", "moe_latent_size"}, kMaxExpertWidth, 0).value_or(0);
    experts.groups = config.size({"n_group", "num_expert_group"}, kMaxExperts).value_or(experts.groups);
    experts.chosenGroups =
        std::min(experts.groups, config.size({"topk_group"}).value_or(experts.chosenGroups));
}

void readSharedExperts(const ConfigKeys& config, LanguageModel& model, std::int64_t usual) {
    constexpr std::int64_t kMaxSharedExperts = 16;
    model.parts.experts.sharedWidth =
        model.parts.experts.width *
        config.sizeOr({"n_shared_experts", "num_shared_experts", "moe_num_shared_experts"}, usual,
                      kMaxSharedExperts, 0);
}

LayerSet leadingDenseLayers(const ConfigKeys& config, const LanguageModel& model, std::int64_t usual) {
    return firstLayers(std::min(model.layers, config.sizeOr({"first_k_dense_replace"}, usual, 1 << 20, 0)));
}

std::optional<LayerSet> listedDenseLayers(const ConfigKeys& config, const LanguageModel& model) {
    return config.layersOfType("mlp_layer_types", model.layers, {"dense"}, {"sparse"});
}

std::optional<LayerSet> listedLinearLayers(const ConfigKeys& config, const LanguageModel& model) {
    const char* const key = config.given("layers_block_type") ? "layers_block_type" : "layer_types";
    return config.layersOfType(key, model.layers, {"linear_attention", "mamba"},
                               {"full_attention", "attention"});
}

void readLatentAttention(const ConfigKeys& config, LanguageModel& model) {
    config.ignore({"num_key_value_heads", "head_dim", "qk_head_dim"});
    LatentAttention& latent = model.parts.latent;
    const std::int64_t withoutPosition =
        config.sizeOr({"qk_nope_head_dim"}, model.headSize() - latent.ropeSize, kMaxHeadSize);
    latent.ropeSize = config.sizeOr({"qk_rope_head_dim"}, latent.ropeSize, kMaxHeadSize, 0);
    model.parts.headSize = withoutPosition + latent.ropeSize;
    latent.valueSize = config.sizeOr({"v_head_dim"}, latent.valueSize, kMaxHeadSize);
    latent.kvRank = config.sizeOr({"kv_lora_rank"}, latent.kvRank, kMaxLatentRank);
    latent.queryRank = config.isNull("q_lora_rank")
                           ? 0
                           : config.sizeOr({"q_lora_rank"}, latent.queryRank, kMaxLatentRank, 0);
    model.parts.qkvBias = model.parts.projectionBias = config.flag("attention_bias");
}

std::int64_t gatedDeltaNetParameters(const ConfigKeys& config, const LanguageModel& model) {
    const std::int64_t keyHeads = config.sizeOr({"linear_num_key_heads"}, 16, kMaxHeads),
                       keys = keyHeads * config.sizeOr({"linear_key_head_dim"}, 128, kMaxHeadSize),
                       heads = config.sizeOr({"linear_num_value_heads"}, 32, kMaxHeads),
                       size = config.sizeOr({"linear_value_head_dim"}, 128, kMaxHeadSize),
                       values = heads * size,
                       kernel = config.sizeOr({"linear_conv_kernel_dim"}, 4, kMaxConvolution);
    // Queries, keys and values are projected and convolved. The output has a gate, a norm and a projection,
    // and each head has a decay and a learning rate.
    return (model.width + kernel) * (2 * keys + values) + 2 * model.width * values + size +
           2 * heads * (model.width + 1);
}

std::int64_t kimiDeltaParameters(const ConfigKeys& config, const LanguageModel& model) {
    const auto older = config.inner("linear_attn_config");
    const auto read = [&](const char* olderKey, const char* key, std::int64_t usual, std::int64_t max) {
        return older && older->given(olderKey) ? *older->size({olderKey}, max)
                                               : config.sizeOr({key}, usual, max);
    };
    const std::int64_t heads = read("num_heads", "linear_num_heads", 32, kMaxHeads),
                       size = read("head_dim", "linear_head_dim", 128, kMaxHeadSize), values = heads * size,
                       kernel = read("short_conv_kernel_size", "linear_conv_kernel_dim", 4, kMaxConvolution);
    const std::int64_t lowRankGates = 2 * size * (model.width + values);
    return (4 * model.width + 3 * kernel + 1) * values + lowRankGates + heads * (model.width + 1) + size;
}

std::int64_t mamba2Parameters(const ConfigKeys& config, const LanguageModel& model) {
    config.ignore({"mamba_d_head"});
    const std::int64_t inner = config.sizeOr({"mamba_expand"}, 2, 16) * model.width,
                       heads = config.sizeOr({"mamba_n_heads"}, 128, kMaxHeads),
                       groups = config.sizeOr({"mamba_n_groups"}, 1, kMaxHeads),
                       convolved = inner + 2 * groups * config.sizeOr({"mamba_d_state"}, 256, kMaxHeadSize),
                       projected = inner + convolved + heads,
                       kernel = config.sizeOr({"mamba_d_conv"}, 4, kMaxConvolution);
    const std::int64_t biases = (config.flag("mamba_conv_bias", true) ? convolved : 0) +
                                (config.flag("mamba_proj_bias") ? projected + model.width : 0);
    return model.width * (projected + inner) + kernel * convolved + 3 * heads + inner + biases;
}

std::int64_t indexerParameters(const ConfigKeys& config, const LanguageModel& model,
                               std::int64_t usualHeads) {
    const std::int64_t heads = config.sizeOr({"index_n_heads"}, usualHeads, kMaxHeads),
                       size = config.sizeOr({"index_head_dim"}, 128, kMaxHeadSize);
    return model.parts.latent.queryRank * heads * size + model.width * (size + heads) + 2 * size;
}

}  // namespace rondo
