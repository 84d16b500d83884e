#include "engine/model/language_model.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <utility>

namespace rondo {

namespace {

using Family = LanguageModel::Family;

constexpr LanguageModel gptShape(std::int64_t layers, std::int64_t width, std::int64_t heads,
                                 std::int64_t sequence) {
    return {Family::Gpt, layers, width, heads, heads, 4 * width, sequence, 50'257, true};
}

constexpr LanguageModel llama2Shape(std::int64_t layers, std::int64_t width, std::int64_t kvHeads,
                                    std::int64_t mlpWidth) {
    return {Family::Llama, layers, width, width / 128, kvHeads, mlpWidth, 4096, 32'000, false};
}

constexpr LanguageModel llama3Shape(std::int64_t layers, std::int64_t width, std::int64_t mlpWidth) {
    return {Family::Llama, layers, width, width / 128, 8, mlpWidth, 8192, 128'256, false};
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
    const std::int64_t mlpMatrices = m.family == Family::Gpt ? 2 : 3;
    return m.width * (2 * m.width + 2 * m.kvWidth() + mlpMatrices * m.mlpWidth);
}

}  // namespace

std::int64_t LanguageModel::layerParameters() const {
    if (family == Family::Llama) return matrixParameters(*this) + 2 * width;
    const std::int64_t biases = 5 * width + mlpWidth, norms = 4 * width;
    return matrixParameters(*this) + biases + norms;
}

std::int64_t LanguageModel::embeddingParameters() const {
    return (vocabulary + (family == Family::Gpt ? sequence : 0)) * width;
}

std::int64_t LanguageModel::headParameters() const {
    return (family == Family::Gpt ? 2 : 1) * width + (tiedEmbeddings ? 0 : vocabulary * width);
}

std::int64_t LanguageModel::parameters() const {
    return embeddingParameters() + layers * layerParameters() + headParameters();
}

double LanguageModel::layerFlops() const {
    return 2 * static_cast<double>(sequence) * static_cast<double>(matrixParameters(*this)) +
           attentionFlops();
}

double LanguageModel::attentionFlops() const {
    return 4 * static_cast<double>(sequence * sequence) * static_cast<double>(width);
}

double LanguageModel::headFlops() const {
    return 2 * static_cast<double>(sequence) * static_cast<double>(width * vocabulary);
}

double LanguageModel::trainingFlops() const {
    return 3 * (static_cast<double>(layers) * layerFlops() + headFlops());
}

std::optional<LanguageModel> languageModelOf(const ModelSpec& model) {
    if (const auto* m = std::get_if<GptModel>(&model))
        return LanguageModel{Family::Gpt, m->layers,     m->width,
                             m->heads,    m->heads,      m->mlpWidth.value_or(4 * m->width),
                             m->sequence, m->vocabulary, true};
    if (const auto* m = std::get_if<LlamaModel>(&model))
        return LanguageModel{Family::Llama, m->layers,   m->width,      m->heads,         m->kvHeads,
                             m->mlpWidth,   m->sequence, m->vocabulary, m->tiedEmbeddings};
    return std::nullopt;
}

ModelSpec modelSpecOf(const LanguageModel& m) {
    if (m.family == Family::Llama)
        return LlamaModel{m.layers,     m.width,   m.heads,    m.sequence,
                          m.vocabulary, m.kvHeads, m.mlpWidth, m.tiedEmbeddings};
    return GptModel{m.layers,     m.width,
                    m.heads,      m.sequence,
                    m.vocabulary, m.mlpWidth == 4 * m.width ? std::nullopt : std::optional(m.mlpWidth)};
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

std::string_view titleOf(const LanguageModel& model) {
    for (NamedModel named : kNamedModels) {
        named.model.sequence = model.sequence;
        if (named.model == model) return named.title;
    }
    return model.family == Family::Gpt ? "GPT" : "Llama";
}

}  // namespace rondo
