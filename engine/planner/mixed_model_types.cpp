// The types whose layers may differ. Their parts and defaults follow the classes of transformers 5.17.
#include <algorithm>
#include <array>
#include <string>

#include "engine/planner/mixed_layer_keys.h"
#include "engine/planner/model_types.h"

namespace rondo {

namespace {

/// Mixtral and its like call the width of an expert `intermediate_size`.
void readMixtral(const ConfigKeys& config, LanguageModel& model) {
    readExpertCounts(config, model);
    model.parts.experts.width = config.size({"intermediate_size"}, kMaxExpertWidth).value_or(model.mlpWidth);
}

void readBiasedMixtral(const ConfigKeys& config, LanguageModel& model) {
    readMixtral(config, model);
    readAttentionBias(config, model);
}

void readPhiMoe(const ConfigKeys& config, LanguageModel& model) {
    readBiasedMixtral(config, model);
    model.parts.outputBias = config.flag("lm_head_bias");
}

void readGptOss(const ConfigKeys& config, LanguageModel& model) {
    readBiasedMixtral(config, model);
    model.parts.extraParameters = model.heads;  // attention sinks
}

void readHunyuanMoe(const ConfigKeys& config, LanguageModel& model) {
    // Its files repeat the number of experts per token for each layer.
    const boost::json::value* perLayer = config.given("moe_topk");
    const boost::json::array* list = perLayer ? perLayer->if_array() : nullptr;
    ExpertParts& experts = model.parts.experts;
    if (list && !list->empty() && list->front().is_int64() &&
        std::ranges::count(*list, list->front()) == std::ssize(*list)) {
        experts.count = config.sizeOr({"num_experts"}, experts.count, kMaxExperts);
        experts.perToken = std::clamp<std::int64_t>(list->front().get_int64(), 1, kMaxExperts);
    } else {
        readExpertCounts(config, model);
    }
    experts.sharedWidth = experts.width =
        config.size({"intermediate_size"}, kMaxExpertWidth).value_or(model.mlpWidth);
    readAttentionBias(config, model);
}

void readGraniteShared(const ConfigKeys& config, LanguageModel& model) {
    readBiasedMixtral(config, model);
    std::int64_t& shared = model.parts.experts.sharedWidth;
    shared = config.sizeOr({"shared_intermediate_size"}, shared, 1 << 20, 0);
    if (model.parts.experts.count == 0) model.mlpWidth = std::max<std::int64_t>(shared, 1);
}

void readGraniteHybrid(const ConfigKeys& config, LanguageModel& model) {
    readGraniteShared(config, model);
    model.parts.linearAttention = {mamba2Parameters(config, model),
                                   listedLinearLayers(config, model).value_or(firstLayers(model.layers))};
}

void readQwenMoe(const ConfigKeys& config, LanguageModel& model) {
    readExperts(config, model);
    ExpertParts& experts = model.parts.experts;
    if (experts.sharedGate)
        experts.sharedWidth =
            config.sizeOr({"shared_expert_intermediate_size"}, experts.sharedWidth, 1 << 20, 0);
    const std::int64_t step = config.size({"decoder_sparse_step"}).value_or(1);
    experts.denseLayers =
        config.listedLayers("mlp_only_layers").value_or(LayerSet()) |
        layersWhere(model.layers, [step](std::int64_t layer) { return (layer + 1) % step != 0; });
}

void readQwen2Moe(const ConfigKeys& config, LanguageModel& model) {
    readQwenMoe(config, model);
    model.parts.qkvBias = config.flag("qkv_bias", true);
}

void readQwen3Moe(const ConfigKeys& config, LanguageModel& model) {
    readQwenMoe(config, model);
    readAttentionBias(config, model);
}

void readQwenHybrid(const ConfigKeys& config, LanguageModel& model) {
    if (model.parts.experts.count > 0) readQwenMoe(config, model);
    readAttentionBias(config, model);
    auto layers = listedLinearLayers(config, model);
    if (!layers) {
        const std::int64_t interval = config.sizeOr({"full_attention_interval"}, 4, kMaxDecoderLayers);
        layers =
            layersWhere(model.layers, [interval](std::int64_t layer) { return (layer + 1) % interval != 0; });
    }
    model.parts.linearAttention = {gatedDeltaNetParameters(config, model), *layers};
}

/// Unlike Qwen3-Next, it has no dense layers.
void readQwen35Moe(const ConfigKeys& config, LanguageModel& model) {
    readQwenHybrid(config, model);
    model.parts.experts.denseLayers.reset();
}

/// Shared experts and leading dense layers, with these defaults.
template <std::int64_t kShared, std::int64_t kDense>
void readDeepSeekMoe(const ConfigKeys& config, LanguageModel& model) {
    readExperts(config, model);
    readSharedExperts(config, model, kShared);
    const auto listed = listedDenseLayers(config, model);
    model.parts.experts.denseLayers = listed ? *listed : leadingDenseLayers(config, model, kDense);
    if (model.hasLatentAttention()) readLatentAttention(config, model);
}

void readDeepSeekV2(const ConfigKeys& config, LanguageModel& model) {
    if (!config.given("num_experts_per_tok"))
        config.refuse("num_experts_per_tok", "missing; this type has no default");
    readDeepSeekMoe<2, 0>(config, model);
    model.parts.mlpBias = config.flag("mlp_bias");
}

void readDeepSeekV32(const ConfigKeys& config, LanguageModel& model) {
    readDeepSeekMoe<1, 3>(config, model);
    model.parts.extraAttention = {indexerParameters(config, model, 64), firstLayers(model.layers)};
}

/// Some of its layers reuse the choices of an earlier layer's indexer.
void readGlmSparse(const ConfigKeys& config, LanguageModel& model) {
    readDeepSeekMoe<1, 3>(config, model);
    auto layers = config.layersOfType(config.given("indexer_types") ? "indexer_types" : "index_topk_pattern",
                                      model.layers, {"full", "F"}, {"shared", "S"});
    if (!layers) {
        const std::int64_t period = std::max<std::int64_t>(
                               1, config.size({"index_topk_freq"}, 1 << 20, 0).value_or(1)),
                           offset = config.size({"index_skip_topk_offset"}, 1 << 20, 0).value_or(2);
        layers = layersWhere(model.layers, [&](std::int64_t layer) {
            return std::max<std::int64_t>(layer - offset + 1, 0) % period == 0;
        });
    }
    model.parts.extraAttention = {indexerParameters(config, model, 32), *layers};
}

/// It ignores `first_k_dense_replace`.
void readOneDenseLayer(const ConfigKeys& config, LanguageModel& model) {
    readExperts(config, model);
    readSharedExperts(config, model, 1);
    model.parts.experts.denseLayers = listedDenseLayers(config, model).value_or(firstLayers(1));
    if (model.hasLatentAttention()) return readLatentAttention(config, model);
    readAttentionBias(config, model);
    model.parts.mlpBias = config.flag("mlp_bias");
}

void readKimiLinear(const ConfigKeys& config, LanguageModel& model) {
    readDeepSeekMoe<1, 1>(config, model);
    model.tiedEmbeddings = false;  // whatever the file says
    auto layers = listedLinearLayers(config, model);
    if (const auto older = config.inner("linear_attn_config"); older && !layers)
        layers = older->listedLayers("kda_layers", 1);
    const auto usual = [](std::int64_t layer) { return layer == 0 || layer % 4 != 0; };
    model.parts.linearAttention = {kimiDeltaParameters(config, model),
                                   layers.value_or(layersWhere(model.layers, usual))};
}

void readGlmMoe(const ConfigKeys& config, LanguageModel& model) {
    readDeepSeekMoe<1, 1>(config, model);
    if (!model.parts.headSize && model.width % model.heads != 0)
        model.parts.headSize = std::max<std::int64_t>(1, model.width / model.heads);
    model.parts.qkvBias = config.flag("attention_bias", model.parts.qkvBias);
    if (config.flag("use_qk_norm")) model.parts.qkNorm = QkNorm::Shared;
}

void readSolar(const ConfigKeys& config, LanguageModel& model) {
    readExperts(config, model);
    readSharedExperts(config, model, 1);
    model.parts.qkvBias = config.flag("attention_bias");
}

void readDots(const ConfigKeys& config, LanguageModel& model) {
    for (const char* key : {"n_routed_experts", "n_shared_experts", "num_experts_per_tok"})
        if (!config.given(key)) config.refuse(key, "missing; this type has no default");
    readDeepSeekMoe<0, 0>(config, model);
    readAttentionBias(config, model);
}

void readErnieMoe(const ConfigKeys& config, LanguageModel& model) {
    readExperts(config, model);
    readSharedExperts(config, model, 2);
    DecoderParts& parts = model.parts;
    parts.qkvBias = parts.projectionBias = parts.mlpBias = parts.outputBias = config.flag("use_bias");
    const std::int64_t first = config.sizeOr({"moe_layer_start_index"}, 1, 1 << 20, 0),
                       last = config.size({"moe_layer_end_index"}, 1 << 20, -1).value_or(-1),
                       interval = config.size({"moe_layer_interval"}).value_or(1);
    parts.experts.denseLayers = layersWhere(model.layers, [&](std::int64_t layer) {
        return (layer + 1) % interval != 0 || layer < first || (last >= 0 && layer > last);
    });
}

void readLlama4(const ConfigKeys& config, LanguageModel& model) {
    readExpertCounts(config, model);
    readAttentionBias(config, model);
    ExpertParts& experts = model.parts.experts;
    experts.sharedWidth = experts.width =
        config.sizeOr({"intermediate_size"}, experts.width, kMaxExpertWidth);
    const std::int64_t step = config.size({"interleave_moe_layer_step"}).value_or(1);
    const LayerSet usual =
        layersWhere(model.layers, [step](std::int64_t layer) { return (layer + 1) % step == 0; });
    experts.denseLayers = firstLayers(model.layers) & ~config.listedLayers("moe_layers").value_or(usual);
}

/// Its lightning attention has five matrices of the queries' size, and a norm.
void readMiniMax(const ConfigKeys& config, LanguageModel& model) {
    readMixtral(config, model);
    const LayerSet usual = layersWhere(model.layers, [](std::int64_t layer) { return layer % 2 == 1; });
    model.parts.linearAttention = {(5 * model.width + 1) * model.queryWidth(),
                                   listedLinearLayers(config, model).value_or(usual)};
}

void readMiniMaxM3(const ConfigKeys& config, LanguageModel& model) {
    readExpertCounts(config, model);
    ExpertParts& experts = model.parts.experts;
    experts.width = config.sizeOr({"intermediate_size"}, experts.width, kMaxExpertWidth);
    experts.sharedWidth = config.sizeOr({"shared_intermediate_size"}, experts.sharedWidth, 1 << 20);
    auto dense = listedDenseLayers(config, model);
    if (!dense) dense = config.layersOfType("moe_layer_freq", model.layers, {"0"}, {"1"});
    experts.denseLayers = dense.value_or(LayerSet());

    const auto older = config.inner("sparse_attention_config");
    auto sparse = config.layersOfType("layer_types", model.layers, {"minimax_m3_sparse"}, {"full_attention"});
    if (!sparse && older) sparse = older->layersOfType("sparse_attention_freq", model.layers, {"1"}, {"0"});
    if (!sparse) return;
    const auto read = [&](const char* olderKey, const char* key, std::int64_t usual) {
        return older && older->given(olderKey) ? *older->size({olderKey}, 1024)
                                               : config.sizeOr({key}, usual, 1024);
    };
    const std::int64_t heads = read("sparse_num_index_heads", "index_n_heads", 4),
                       size = read("sparse_index_dim", "index_head_dim", 128);
    model.parts.extraAttention = {(model.width * (heads + 1) + 2) * size, *sparse};
}

/// Its layers with global attention have heads of another size, and may use their keys as values.
LayerModule gemmaGlobalAttention(const ConfigKeys& config, const LanguageModel& model) {
    const LayerSet usual = layersWhere(model.layers, [](std::int64_t layer) { return (layer + 1) % 6 == 0; });
    LayerSet layers =
        config.layersOfType("layer_types", model.layers, {"full_attention"}, {"sliding_attention"})
            .value_or(usual);
    layers.set(static_cast<std::size_t>(model.layers - 1));
    const bool keysAreValues = config.flag("attention_k_eq_v");
    LanguageModel global = model;
    if (const auto perLayer = config.inner("per_layer_config")) {
        const auto last = perLayer->inner(std::to_string(model.layers - 1));
        if (last) global.parts.headSize = last->size({"head_dim"}, 4096).value_or(model.headSize());
        if (last) global.kvHeads = last->size({"num_key_value_heads"}, 1024).value_or(model.kvHeads);
    } else {
        global.parts.headSize = config.sizeOr({"global_head_dim"}, 512, 4096);
        if (keysAreValues)
            global.kvHeads = config.size({"num_global_key_value_heads"}, 1024).value_or(model.kvHeads);
    }
    const std::int64_t values = global.valueWidth() * (model.width + (model.parts.qkvBias ? 1 : 0));
    const std::int64_t more =
        global.attentionParameters({}) - (keysAreValues ? values : 0) - model.attentionParameters({});
    if (more < 0)
        config.refuse("global_head_dim",
                      "global attention that is smaller than the local one is not supported");
    return {more, layers};
}

void readGemma4(const ConfigKeys& config, LanguageModel& model) {
    if (config.number("hidden_size_per_layer_input", 256) != 0)
        config.refuse("hidden_size_per_layer_input",
                      "per-layer embeddings, as in the smallest gemma4 models, are not supported");
    if (config.number("num_kv_shared_layers") != 0)
        config.refuse("num_kv_shared_layers", "layers that share their keys and values are not supported");
    readAttentionBias(config, model);
    model.parts.extraAttention = gemmaGlobalAttention(config, model);
    config.ignore({"num_experts", "top_k_experts", "moe_intermediate_size", "num_global_key_value_heads"});
    if (!config.flag("enable_moe_block")) return;
    readExperts(config, model);
    model.parts.experts.sharedWidth = model.mlpWidth;
    model.parts.extraParameters =
        4 * model.width + model.parts.experts.count;  // three norms and the router's scales
}

void readMiniCpm(const ConfigKeys& config, LanguageModel& model) {
    readLatentAttention(config, model);
    model.parts.mlpBias = config.flag("mlp_bias");
}

/// `parts` with `count` experts of this width, of which each token uses `perToken`.
constexpr DecoderParts mixture(std::int64_t count, std::int64_t perToken, std::int64_t width,
                               DecoderParts parts = {}) {
    parts.experts.count = count;
    parts.experts.perToken = perToken;
    parts.experts.width = width;
    return parts;
}

constexpr DecoderParts latentParts(std::int64_t headSize, const LatentAttention& latent,
                                   const ExpertParts& experts = {}) {
    return {.headSize = headSize, .experts = experts, .latent = latent};
}

constexpr bool kTiedOutput = true;
constexpr ModelType::Keys kLatentKeys{"intermediate_size", false};
constexpr DecoderParts kHeadNorms{.qkNorm = QkNorm::Shared}, kWideNorms{.qkNorm = QkNorm::PerHead},
    kHeadNorms128{.headSize = 128, .qkNorm = QkNorm::Shared};
constexpr DecoderParts kGatedAttention{.headSize = 256, .qkNorm = QkNorm::Shared, .attentionGate = true};
constexpr DecoderParts kQwenNextParts{.headSize = 256,
                                      .qkNorm = QkNorm::Shared,
                                      .attentionGate = true,
                                      .experts = {.sharedWidth = 512, .sharedGate = true}};
constexpr DecoderParts kGptOssParts{
    .headSize = 64, .qkvBias = true, .experts = {.bias = true, .routerBias = true}};
constexpr DecoderParts kDeepSeekParts =
    mixture(256, 8, 2048, latentParts(192, {512, 1536}, {.groups = 8, .chosenGroups = 4}));

constexpr auto kMixedModelTypes = std::to_array<ModelType>({
    {"deepseek_v2",
     {32, 4096, 32, 0, 11'008, 102'400, 2048},
     mixture(64, 6, 1407, latentParts(192, {512, 1536})),
     readDeepSeekV2,
     kLatentKeys},
    {"deepseek_v3",
     {61, 7168, 128, 0, 18'432, 129'280, 4096},
     kDeepSeekParts,
     readDeepSeekMoe<1, 3>,
     kLatentKeys},
    {"deepseek_v32",
     {61, 7168, 128, 0, 18'432, 129'280, 163'840},
     kDeepSeekParts,
     readDeepSeekV32,
     kLatentKeys},
    {"dots1", {62, 4608, 32, 32, 10'944, 152'064, 2048}, mixture(1, 1, 1408, kHeadNorms), readDots},
    {"ernie4_5_moe",
     {28, 2560, 20, 4, 12'288, 103'424, 131'072, kTiedOutput},
     mixture(64, 6, 1536, {.experts = {.routerBias = true}}),
     readErnieMoe},
    {"exaone_moe",
     {32, 4096, 32, 32, 16'384, 102'400, 2048},
     mixture(64, 8, 1024, kHeadNorms),
     readDeepSeekMoe<1, 1>},
    {"flex_olmo", {32, 4096, 32, 0, 11'008, 100'352, 4096}, mixture(7, 5, 1, kWideNorms), readBiasedMixtral},
    {"gemma4",
     {30, 2304, 8, 4, 9216, 262'144, 131'072, kTiedOutput},
     {.headSize = 256, .layerNorms = 4, .qkNorm = QkNorm::Shared},
     readGemma4},
    {"glm4_moe", {46, 4096, 96, 8, 10'944, 151'552, 131'072}, mixture(128, 8, 1408), readGlmMoe},
    {"glm4_moe_lite",
     {47, 2048, 20, 0, 10'240, 154'880, 202'752},
     mixture(64, 4, 1536, latentParts(256, {512, 768, 64, 256})),
     readOneDenseLayer,
     kLatentKeys},
    {"glm4v_moe",
     {46, 4096, 96, 8, 10'944, 151'424, 65'536},
     mixture(128, 8, 1408, {.qkvBias = true}),
     readGlmMoe},
    {"glm_moe_dsa",
     {78, 6144, 64, 0, 12'288, 154'880, 202'752},
     mixture(256, 8, 2048, latentParts(256, {512, 2048, 64, 256})),
     readGlmSparse,
     kLatentKeys},
    {"gpt_oss", {36, 2880, 64, 8, 2880, 201'088, 131'072}, mixture(128, 4, 1, kGptOssParts), readGptOss},
    {"granitemoe", {32, 4096, 32, 0, 11'008, 32'000, 2048}, mixture(8, 2, 1), readBiasedMixtral},
    {"granitemoehybrid",
     {32, 4096, 32, 0, 11'008, 32'000, 2048},
     mixture(8, 2, 1, {.experts = {.sharedWidth = 1024}}),
     readGraniteHybrid},
    {"granitemoeshared", {32, 4096, 32, 0, 11'008, 32'000, 2048}, mixture(8, 2, 1), readGraniteShared},
    {"hunyuan_v1_moe",
     {32, 4096, 32, 0, 11'008, 290'943, 2048},
     mixture(1, 1, 1, kHeadNorms),
     readHunyuanMoe},
    {"hy_v3",
     {80, 4096, 64, 8, 13'312, 120'832, 131'072},
     mixture(192, 8, 1536, kHeadNorms128),
     readOneDenseLayer},
    {"kimi_linear",
     {27, 2304, 32, 0, 9216, 163'840, 1'048'576},
     mixture(256, 8, 1024, latentParts(192, {512, 0})),
     readKimiLinear,
     kLatentKeys},
    {"llama4",
     {48, 5120, 40, 8, 16'384, 202'048, 131'072},
     mixture(16, 1, 8192, {.headSize = 128}),
     readLlama4,
     {"intermediate_size_mlp"}},
    {"minicpm3",
     {62, 2560, 40, 0, 6400, 73'448, 32'768, kTiedOutput},
     latentParts(96, {256, 768, 32, 64}),
     readMiniCpm,
     kLatentKeys},
    {"minimax", {32, 4096, 32, 8, 14'336, 32'000, 131'072}, mixture(8, 2, 1), readMiniMax},
    {"minimax_m2",
     {62, 3072, 48, 8, 1536, 200'064, 196'608},
     mixture(256, 8, 1, {.headSize = 128, .qkNorm = QkNorm::PerHead}),
     readMixtral},
    {"minimax_m3_vl",
     {60, 6144, 64, 4, 12'288, 200'064, 524'288},
     mixture(128, 4, 3072, {.headSize = 128, .qkNorm = QkNorm::Shared, .experts = {.sharedWidth = 3072}}),
     readMiniMaxM3,
     {"dense_intermediate_size"}},
    {"mistral4",
     {36, 4096, 32, 0, 12'288, 131'072, 1'048'576},
     mixture(128, 4, 2048, latentParts(128, {256, 1024})),
     readDeepSeekMoe<1, 0>,
     kLatentKeys},
    {"mixtral", {32, 4096, 32, 8, 14'336, 32'000, 131'072}, mixture(8, 2, 1), readMixtral},
    {"olmoe", {16, 2048, 16, 0, 2048, 50'304, 4096}, mixture(64, 8, 1, kWideNorms), readBiasedMixtral},
    {"phimoe",
     {32, 4096, 32, 8, 6400, 32'064, 131'072},
     mixture(16, 2, 1, {.norm = DecoderNorm::Layer}),
     readPhiMoe},
    {"qwen2_moe",
     {24, 2048, 16, 16, 5632, 151'936, 32'768},
     mixture(60, 4, 1408, {.experts = {.sharedWidth = 5632, .sharedGate = true}}),
     readQwen2Moe},
    {"qwen3_5", {32, 4096, 16, 4, 12'288, 248'320, 32'768}, kGatedAttention, readQwenHybrid},
    {"qwen3_5_moe",
     {40, 2048, 16, 2, 0, 248'320, 32'768},
     mixture(256, 8, 512, kQwenNextParts),
     readQwen35Moe},
    {"qwen3_moe", {24, 2048, 32, 4, 6144, 151'936, 32'768}, mixture(128, 8, 768, kHeadNorms), readQwen3Moe},
    {"qwen3_next",
     {48, 2048, 16, 2, 5632, 151'936, 32'768},
     mixture(512, 10, 512, kQwenNextParts),
     readQwenHybrid},
    {"qwen3_vl_moe",
     {24, 2048, 16, 16, 5632, 151'936, 128'000},
     mixture(60, 4, 1408, kHeadNorms),
     readQwen3Moe},
    {"solar_open",
     {48, 4096, 64, 8, 0, 196'608, 131'072},
     mixture(128, 8, 1280, {.headSize = 128}),
     readSolar},
    {"youtu",
     {32, 2048, 16, 0, 6144, 128'256, 131'072, kTiedOutput},
     latentParts(192, {512, 1536}),
     readLatentAttention,
     kLatentKeys},
});

}  // namespace

std::span<const ModelType> mixedModelTypes() {
    return kMixedModelTypes;
}

}  // namespace rondo
