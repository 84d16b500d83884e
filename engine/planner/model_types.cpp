// The parts and defaults follow the model and configuration classes of transformers 5.
#include "engine/planner/model_types.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "engine/base/typed_input.h"

namespace rondo {

void readAttentionBias(const ConfigKeys& config, LanguageModel& model) {
    model.parts.qkvBias = model.parts.projectionBias = config.flag("attention_bias", model.parts.qkvBias);
}

namespace {

void readBothBiases(const ConfigKeys& config, LanguageModel& model) {
    readAttentionBias(config, model);
    model.parts.mlpBias = config.flag("mlp_bias");
}

void setLayerBiases(DecoderParts& parts, bool on) {
    parts.qkvBias = parts.projectionBias = parts.mlpBias = on;
}

void readGlm(const ConfigKeys& config, LanguageModel& model) {
    model.parts.qkvBias = config.flag("attention_bias", true);
}

void readPhi(const ConfigKeys& config, LanguageModel& model) {
    if (config.flag("qk_layernorm")) model.parts.qkNorm = QkNorm::Shared;
}

void readCohere(const ConfigKeys& config, LanguageModel& model) {
    readAttentionBias(config, model);
    if (config.flag("use_qk_norm")) model.parts.qkNorm = QkNorm::PerHead;
}

void readStableLm(const ConfigKeys& config, LanguageModel& model) {
    model.parts.qkvBias = config.flag("use_qkv_bias");
    if (config.flag("qk_layernorm")) model.parts.qkNorm = QkNorm::PerHead;
    if (config.flag("use_parallel_residual")) model.parts.layerNorms = 1;
}

void readStarcoder(const ConfigKeys& config, LanguageModel& model) {
    if (config.flag("multi_query", true)) model.kvHeads = 1;
}

void readStarcoder2(const ConfigKeys& config, LanguageModel& model) {
    setLayerBiases(model.parts, config.flag("use_bias", true));
}

void readOpt(const ConfigKeys& config, LanguageModel& model) {
    DecoderParts& parts = model.parts;
    parts.positions += 2;  // its positions count from 2
    setLayerBiases(parts, config.flag("enable_bias", true));
    if (!config.flag("layer_norm_elementwise_affine", true)) parts.norm = DecoderNorm::Unweighted;
    parts.finalNorm = config.flag("do_layer_norm_before", true) && !config.flag("_remove_final_layer_norm");
    if (const auto width = config.size({"word_embed_proj_dim"}, 1 << 17); width != model.width)
        parts.embeddingWidth = width;
}

void readFalcon(const ConfigKeys& config, LanguageModel& model) {
    const bool newer = config.flag("new_decoder_architecture");
    if (newer)
        model.kvHeads = config.size({"num_kv_heads"}, 1024).value_or(model.heads);
    else if (config.flag("multi_query", true))
        model.kvHeads = 1;
    if (config.flag("parallel_attn", true))
        model.parts.layerNorms = config.size({"num_ln_in_parallel_attn"}, 2).value_or(newer ? 2 : 1);
    setLayerBiases(model.parts, config.flag("bias"));
}

void readSeed(const ConfigKeys& config, LanguageModel& model) {
    model.parts.qkvBias = config.flag("attention_bias", true);
    model.parts.projectionBias = config.flag("attention_out_bias");
    model.parts.mlpBias = config.flag("mlp_bias");
}

void readErnie(const ConfigKeys& config, LanguageModel& model) {
    setLayerBiases(model.parts, config.flag("use_bias"));
}

void readBitNet(const ConfigKeys& config, LanguageModel& model) {
    readAttentionBias(config, model);
    model.parts.extraParameters = model.width + model.mlpWidth;  // norms before both output projections
}

void readJais(const ConfigKeys& config, LanguageModel& model) {
    readAttentionBias(config, model);
    model.parts.mlpBias = config.flag("mlp_bias", true);
}

void readHyperClova(const ConfigKeys& config, LanguageModel& model) {
    readBothBiases(config, model);
    if (config.flag("use_post_norm", true)) model.parts.layerNorms = 4;
}

void readGraniteSwa(const ConfigKeys& config, LanguageModel& model) {
    readBothBiases(config, model);
    model.parts.extraParameters = model.heads;  // attention sinks
}

/// `parts` with the plain MLP, the layer normalisation and the biases of the first transformers.
constexpr DecoderParts classicParts(DecoderParts parts = {}) {
    parts.gatedMlp = false;
    parts.norm = DecoderNorm::Layer;
    parts.qkvBias = parts.projectionBias = parts.mlpBias = true;
    return parts;
}

constexpr bool kTied = true;
constexpr DecoderParts kGptjParts{
    .gatedMlp = false, .norm = DecoderNorm::Layer, .layerNorms = 1, .mlpBias = true, .outputBias = true};
constexpr DecoderParts kGptNeoParts{.gatedMlp = false,
                                    .norm = DecoderNorm::Layer,
                                    .projectionBias = true,
                                    .mlpBias = true,
                                    .learnedPositions = true};
constexpr DecoderParts kQwen3Parts{.headSize = 128, .qkNorm = QkNorm::Shared};
constexpr DecoderParts kGemma2Parts{.headSize = 256, .layerNorms = 4};
constexpr DecoderParts kGemma3Parts{.headSize = 256, .layerNorms = 4, .qkNorm = QkNorm::Shared};
constexpr ModelType::Keys kGptKeys{"n_inner", false}, kNeoKeys{"intermediate_size", false},
    kNoMlpKey{"", false};

/// Its activation function has two parameters.
constexpr DecoderParts kApertusParts{.gatedMlp = false, .qkNorm = QkNorm::Shared, .extraParameters = 2};

constexpr auto kDenseModelTypes = std::to_array<ModelType>({
    {"apertus", {32, 4096, 32, 0, 14'336, 131'072, 65'536}, kApertusParts, readAttentionBias},
    {"arcee", {32, 2560, 32, 0, 18'432, 32'000, 4096}, {.gatedMlp = false}, readBothBiases},
    {"bitnet", {30, 2560, 20, 5, 6912, 128'256, 2048}, {}, readBitNet},
    {"bloom", {2, 64, 8, 0, 0, 250'880, 2048, kTied}, classicParts({.embeddingNorm = true}), {}, kNoMlpKey},
    {"codegen", {28, 4096, 16, 0, 0, 50'400, 2048}, kGptjParts, {}, kGptKeys},
    {"cohere", {40, 8192, 64, 0, 22'528, 256'000, 8192, kTied}, {.layerNorms = 1}, readCohere},
    {"cohere2", {40, 8192, 64, 0, 22'528, 256'000, 8192, kTied}, {.layerNorms = 1}, readAttentionBias},
    {"cwm",
     {64, 6144, 48, 8, 21'504, 128'256, 131'072},
     {.headSize = 128},
     [](const ConfigKeys& config, LanguageModel& model) { model.parts.mlpBias = config.flag("mlp_bias"); }},
    {"ernie4_5", {18, 1024, 16, 2, 3072, 103'424, 131'072, kTied}, {.headSize = 128}, readErnie},
    {"exaone4", {32, 4096, 32, 32, 16'384, 102'400, 2048}, {.qkNorm = QkNorm::Shared}},
    {"falcon",
     {32, 4544, 71, 0, 0, 65'024, 2048, kTied},
     classicParts(),
     readFalcon,
     {"ffn_hidden_size", false}},
    {"gemma", {28, 3072, 16, 16, 24'576, 256'000, 8192, kTied}, {.headSize = 256}, readAttentionBias},
    {"gemma2", {26, 2304, 8, 4, 9216, 256'000, 8192, kTied}, kGemma2Parts, readAttentionBias},
    {"gemma3", {26, 2304, 8, 4, 9216, 262'208, 131'072, kTied}, kGemma3Parts, readAttentionBias},
    {"glm", {40, 4096, 32, 2, 13'696, 151'552, 131'072}, {.headSize = 128}, readGlm},
    {"glm4", {40, 4096, 32, 2, 13'696, 151'552, 131'072}, {.headSize = 128, .layerNorms = 4}, readGlm},
    {"glm4v", {40, 4096, 32, 2, 13'696, 151'552, 32'768}, {.layerNorms = 4, .qkvBias = true}},
    {"gpt2", {12, 768, 12, 0, 0, 50'257, 1024, kTied}, gptParts(), {}, kGptKeys},
    {"gpt_bigcode", {12, 768, 12, 0, 0, 50'257, 1024, kTied}, gptParts(), readStarcoder, kGptKeys},
    {"gpt_neo", {24, 2048, 16, 0, 0, 50'257, 2048, kTied}, kGptNeoParts, {}, kNeoKeys},
    {"gpt_neox", {44, 6144, 64, 0, 24'576, 50'432, 2048}, classicParts(), readAttentionBias, kNeoKeys},
    {"gptj", {28, 4096, 16, 0, 0, 50'400, 2048}, kGptjParts, {}, kGptKeys},
    {"granite", {32, 4096, 32, 0, 11'008, 32'000, 2048}, {}, readBothBiases},
    {"granite_swa", {24, 2560, 20, 4, 8192, 100'352, 8192, kTied}, {}, readGraniteSwa},
    {"hunyuan_v1_dense",
     {32, 4096, 32, 0, 11'008, 290'943, 2048},
     {.qkNorm = QkNorm::Shared},
     readAttentionBias},
    {"hyperclovax", {32, 4096, 32, 0, 11'008, 32'000, 2048}, {}, readHyperClova},
    {"jais2", {32, 3328, 26, 0, 26'624, 150'272, 8192}, classicParts(), readJais},
    {"llama", {32, 4096, 32, 0, 11'008, 32'000, 2048}, {}, readBothBiases},
    {"ministral", {32, 4096, 32, 8, 14'336, 32'000, 131'072}},
    {"ministral3", {34, 4096, 32, 8, 14'336, 131'072, 262'144}, {.headSize = 128}},
    {"mistral", {32, 4096, 32, 8, 14'336, 32'000, 131'072}},
    {"mpt", {24, 2048, 16, 0, 0, 50'368, 2048, kTied}, {.gatedMlp = false}, {}, kNoMlpKey},
    {"nemotron",
     {32, 6144, 48, 0, 24'576, 256'000, 4096},
     {.gatedMlp = false, .norm = DecoderNorm::Layer},
     readBothBiases},
    {"olmo", {32, 4096, 32, 0, 11'008, 50'304, 2048}, {.norm = DecoderNorm::Unweighted}, readAttentionBias},
    {"olmo2", {32, 4096, 32, 0, 11'008, 50'304, 2048}, {.qkNorm = QkNorm::PerHead}, readAttentionBias},
    {"olmo3", {32, 4096, 32, 0, 11'008, 50'304, 2048}, {.qkNorm = QkNorm::PerHead}, readAttentionBias},
    {"opt", {12, 768, 12, 0, 3072, 50'272, 2048, kTied}, gptParts(), readOpt, {"ffn_dim", false}},
    {"phi",
     {24, 2048, 32, 0, 8192, 51'200, 2048},
     classicParts({.layerNorms = 1, .outputBias = true}),
     readPhi},
    {"phi3", {32, 3072, 32, 0, 8192, 32'064, 4096}},
    {"qwen2", {32, 4096, 32, 32, 22'016, 151'936, 32'768}, {.qkvBias = true}},
    {"qwen2_vl", {80, 8192, 64, 8, 29'568, 152'064, 32'768}, {.qkvBias = true}},
    {"qwen3", {32, 4096, 32, 32, 22'016, 151'936, 32'768}, kQwen3Parts, readAttentionBias},
    {"seed_oss", {64, 4096, 80, 8, 27'648, 155'136, 524'288}, {.headSize = 128}, readSeed},
    {"smollm3", {36, 2048, 16, 4, 11'008, 128'256, 32'768, kTied}, {}, readBothBiases},
    {"stablelm", {32, 2560, 32, 32, 6912, 50'304, 4096}, {.norm = DecoderNorm::Layer}, readStableLm},
    {"starcoder2", {30, 3072, 24, 2, 12'288, 49'152, 4096, kTied}, classicParts(), readStarcoder2},
    {"vaultgemma", {26, 2304, 8, 4, 9216, 256'000, 8192, kTied}, {.headSize = 256}, readAttentionBias},
});

/// Multimodal types and other names, and the type of their language model.
constexpr auto kMultimodalTypes =
    std::to_array<std::pair<std::string_view, std::string_view>>({{"aya_vision", "cohere2"},
                                                                  {"gemma4_unified", "gemma4"},
                                                                  {"glm46v", "glm4v"},
                                                                  {"idefics2", "mistral"},
                                                                  {"idefics3", "llama"},
                                                                  {"internvl", "qwen2"},
                                                                  {"kimi_k2", "deepseek_v3"},
                                                                  {"kimi_k25", "deepseek_v3"},
                                                                  {"llava", "llama"},
                                                                  {"llava_next", "llama"},
                                                                  {"llava_onevision", "qwen2"},
                                                                  {"mistral3", "mistral"},
                                                                  {"paligemma", "gemma"},
                                                                  {"qwen2_5_vl", "qwen2_vl"},
                                                                  {"qwen3_vl", "qwen3"},
                                                                  {"smolvlm", "llama"}});

}  // namespace

std::span<const ModelType> modelTypes() {
    static const std::vector<ModelType> all = [] {
        std::vector<ModelType> types(kDenseModelTypes.begin(), kDenseModelTypes.end());
        for (const ModelType& type : mixedModelTypes()) types.emplace_back(type).mixture = true;
        std::ranges::sort(types, {}, &ModelType::name);
        return types;
    }();
    return all;
}

const ModelType* findModelType(std::string_view name) {
    if (constexpr std::string_view kText = "_text"; name.ends_with(kText)) name.remove_suffix(kText.size());
    for (const auto& [multimodal, text] : kMultimodalTypes)
        if (name == multimodal) name = text;
    for (const ModelType& type : modelTypes())
        if (sameName(type.name, name)) return &type;
    return nullptr;
}

}  // namespace rondo
