#include "engine/model/language_model.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <utility>

namespace rondo {

namespace {

constexpr LanguageModel gptShape(std::int64_t layers, std::int64_t width, std::int64_t heads,
                                 std::int64_t sequence) {
    return {gptParts(sequence), layers, width, heads, heads, 4 * width, sequence, 50'257, true};
}

constexpr LanguageModel llama2Shape(std::int64_t layers, std::int64_t width, std::int64_t kvHeads,
                                    std::int64_t mlpWidth) {
    return {{}, layers, width, width / 128, kvHeads, mlpWidth, 4096, 32'000, false};
}

constexpr LanguageModel llama3Shape(std::int64_t layers, std::int64_t width, std::int64_t mlpWidth) {
    return {{}, layers, width, width / 128, 8, mlpWidth, 8192, 128'256, false};
}

constexpr std::array kNamedModels{
    NamedModel{"gpt2-small", "GPT-2 small", gptShape(12, 768, 12, 1024)},
    NamedModel{"gpt2-medium", "GPT-2 medium", gptShape(24, 1024, 16, 1024)},
    NamedModel{"gpt2-large", "GPT-2 large", gptShape(36, 1280, 20, 1024)},
    NamedModel{"gpt2-xl", "GPT-2 XL", gptShape(48, 1600, 25, 1024)},
    NamedModel{"gpt3-6.7b", "GPT-3 6.7B", gptShape(32, 4096, 32, 2048)},
    NamedModel{"gpt3-175b", "GPT-3 175B", gptShape(96, 12'288, 96, 2048)},
    NamedModel{"llama2-7b", "Llama 2 7B", llama2Shape(32, 4096, 32, 11'008)},
    NamedModel{"llama2-13b", "Llama 2 13B", llama2Shape(40, 5120, 40, 13'824)},
    NamedModel{"llama2-70b", "Llama 2 70B", llama2Shape(80, 8192, 8, 28'672)},
    NamedModel{"llama3-8b", "Llama 3 8B", llama3Shape(32, 4096, 14'336)},
    NamedModel{"llama3-70b", "Llama 3 70B", llama3Shape(80, 8192, 28'672)},
    NamedModel{"llama3-405b", "Llama 3 405B", llama3Shape(126, 16'384, 53'248)},
};

/// Other names, without punctuation, and the models that they mean.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kModelAliases{
    {{"gpt2", "gpt2small"},
     {"gpt2124m", "gpt2small"},
     {"gpt3", "gpt3175b"},
     {"llama318b", "llama38b"},
     {"llama3170b", "llama370b"},
     {"llama31405b", "llama3405b"}}};

std::string bareModelName(std::string_view name) {
    std::string bare;
    for (const unsigned char letter : name)
        if (std::string_view(" -._").find(static_cast<char>(letter)) == std::string_view::npos)
            bare += static_cast<char>(std::tolower(letter));
    return bare;
}

/// The weights of a layer's matrices: queries and output, keys and values, and the MLP.
std::int64_t matrixParameters(const LanguageModel& m) {
    return m.width * (2 * m.queryWidth() + 2 * m.kvWidth() + (m.parts.gatedMlp ? 3 : 2) * m.mlpWidth);
}

std::int64_t normParameters(const LanguageModel& m, std::int64_t features) {
    return features * (m.parts.norm == DecoderNorm::Layer ? 2 : m.parts.norm == DecoderNorm::Rms ? 1 : 0);
}

/// One of the two matrices between the embeddings' width and the layers'.
std::int64_t projectionParameters(const LanguageModel& m) {
    return m.parts.embeddingWidth.value_or(0) * m.width;
}

}  // namespace

std::int64_t LanguageModel::positions() const {
    return parts.learnedPositions ? std::max(parts.positions, sequence) : 0;
}

std::int64_t LanguageModel::qkNormParameters() const {
    if (parts.qkNorm == QkNorm::None) return 0;
    return parts.qkNorm == QkNorm::Shared ? 2 * normParameters(*this, headSize()) : queryWidth() + kvWidth();
}

std::int64_t LanguageModel::layerParameters() const {
    const std::int64_t biases = (parts.qkvBias ? queryWidth() + 2 * kvWidth() : 0) +
                                (parts.projectionBias ? width : 0) +
                                (parts.mlpBias ? (parts.gatedMlp ? 2 : 1) * mlpWidth + width : 0);
    return matrixParameters(*this) + biases + parts.layerNorms * normParameters(*this, width) +
           qkNormParameters();
}

std::int64_t LanguageModel::embeddingParameters() const {
    return tokenParameters() + projectionParameters(*this) + positions() * width +
           (parts.embeddingNorm ? normParameters(*this, width) : 0);
}

std::int64_t LanguageModel::headParameters() const {
    return (parts.finalNorm ? normParameters(*this, width) : 0) + projectionParameters(*this) +
           (tiedEmbeddings ? 0 : tokenParameters()) + (parts.outputBias ? vocabulary : 0);
}

std::int64_t LanguageModel::parameters() const {
    return embeddingParameters() + layers * layerParameters() + headParameters();
}

double LanguageModel::layerFlops() const {
    return 2 * static_cast<double>(sequence) * static_cast<double>(matrixParameters(*this)) +
           attentionFlops();
}

double LanguageModel::attentionFlops() const {
    return 4 * static_cast<double>(sequence * sequence) * static_cast<double>(queryWidth());
}

double LanguageModel::headFlops() const {
    return 2 * static_cast<double>(sequence) *
           static_cast<double>(tokenParameters() + 2 * projectionParameters(*this));
}

double LanguageModel::trainingFlops() const {
    return 3 * (static_cast<double>(layers) * layerFlops() + headFlops());
}

std::optional<LanguageModel> languageModelOf(const ModelSpec& model) {
    if (const auto* m = std::get_if<GptModel>(&model))
        return LanguageModel{gptParts(std::max(m->positions, m->sequence)),
                             m->layers,
                             m->width,
                             m->heads,
                             m->heads,
                             m->mlpWidth.value_or(4 * m->width),
                             m->sequence,
                             m->vocabulary,
                             true};
    const auto* decoder = std::get_if<DecoderModel>(&model);
    const LlamaModel* m = decoder ? &decoder->sizes : std::get_if<LlamaModel>(&model);
    if (!m) return std::nullopt;
    return LanguageModel{decoder ? decoder->parts : DecoderParts(),
                         m->layers,
                         m->width,
                         m->heads,
                         m->kvHeads,
                         m->mlpWidth,
                         m->sequence,
                         m->vocabulary,
                         m->tiedEmbeddings};
}

ModelSpec modelSpecOf(const LanguageModel& m) {
    if (m.isGpt())
        return GptModel{m.layers,
                        m.width,
                        m.heads,
                        m.sequence,
                        m.vocabulary,
                        m.mlpWidth == 4 * m.width ? std::nullopt : std::optional(m.mlpWidth),
                        m.positions() > m.sequence ? m.positions() : 0};
    const LlamaModel sizes{m.layers,     m.width,   m.heads,    m.sequence,
                           m.vocabulary, m.kvHeads, m.mlpWidth, m.tiedEmbeddings};
    return m.isLlama() ? ModelSpec(sizes) : DecoderModel{sizes, m.parts};
}

std::span<const NamedModel> namedModels() {
    return kNamedModels;
}

const NamedModel* findNamedModel(std::string_view name) {
    std::string bare = bareModelName(name);
    for (const auto& [alias, meant] : kModelAliases)
        if (bare == alias) bare = meant;
    const auto* found = std::ranges::find_if(
        kNamedModels, [&](const NamedModel& named) { return bareModelName(named.name) == bare; });
    return found == kNamedModels.end() ? nullptr : found;
}

const NamedModel* namedModelLike(const LanguageModel& model) {
    for (const NamedModel& named : kNamedModels) {
        LanguageModel shape = named.model;
        shape.sequence = model.sequence;
        if (modelSpecOf(shape) == modelSpecOf(model)) return &named;
    }
    return nullptr;
}

std::string_view titleOf(const LanguageModel& model) {
    if (const NamedModel* named = namedModelLike(model)) return named->title;
    return model.isGpt() ? "GPT" : model.isLlama() ? "Llama" : "Decoder";
}

}  // namespace rondo
