#include "engine/model/language_model.h"

#include <algorithm>

namespace rondo {

namespace {

/// The weights of matrix products, and all other parameters, whose arithmetic is negligible.
struct ModuleSize {
    std::int64_t matrices = 0, others = 0;
    std::int64_t total() const { return matrices + others; }
};

std::int64_t normParameters(const LanguageModel& m, std::int64_t features) {
    return features * (m.parts.norm == DecoderNorm::Layer ? 2 : m.parts.norm == DecoderNorm::Rms ? 1 : 0);
}

/// One of the two matrices between the embeddings' width and the layers'.
std::int64_t projectionParameters(const LanguageModel& m) {
    return m.parts.embeddingWidth.value_or(0) * m.width;
}

ModuleSize attentionSize(const LanguageModel& m, LayerKind kind) {
    const DecoderParts& parts = m.parts;
    const std::int64_t extra = kind.extraAttention ? parts.extraAttention.parameters : 0;
    if (kind.linearAttention) return {parts.linearAttention.parameters + extra, 0};
    const std::int64_t gate = parts.attentionGate ? m.outputWidth() : 0;
    // The layer's input is projected to `projected` features, which latent attention then expands.
    std::int64_t projected = m.queryWidth() + m.keyWidth() + m.valueWidth(), biased = projected;
    ModuleSize size{m.width * m.outputWidth() + extra,
                    (parts.projectionBias ? m.width : 0) + m.qkNormParameters()};
    if (m.hasLatentAttention()) {
        const LatentAttention& latent = parts.latent;
        biased = latent.queryRank + latent.kvRank + latent.ropeSize;
        projected = biased + (latent.queryRank > 0 ? 0 : m.queryWidth());
        size.matrices += latent.queryRank * m.queryWidth() +
                         latent.kvRank * (m.keyWidth() - m.heads * latent.ropeSize + m.valueWidth());
        size.others += normParameters(m, latent.queryRank + latent.kvRank);
    }
    size.matrices += m.width * (projected + gate);
    size.others += parts.qkvBias ? biased + gate : 0;
    return size;
}

ModuleSize mlpSize(const LanguageModel& m, std::int64_t width, std::int64_t hidden, bool bias) {
    const std::int64_t inputs = m.parts.gatedMlp ? 2 : 1;
    return {(inputs + 1) * width * hidden, bias && hidden > 0 ? inputs * hidden + width : 0};
}

/// An adapter of rank 1 has a parameter for each input and each output of its matrix.
std::int64_t mlpAdapters(const LanguageModel& m, std::int64_t width, std::int64_t hidden) {
    return hidden > 0 ? (m.parts.gatedMlp ? 3 : 2) * (width + hidden) : 0;
}

std::int64_t attentionAdapters(const LanguageModel& m) {
    const std::int64_t output = m.outputWidth() + m.width;
    const LatentAttention& latent = m.parts.latent;
    if (m.hasLatentAttention())
        return 2 * m.width + 2 * latent.queryRank + m.queryWidth() + 2 * latent.kvRank + latent.ropeSize +
               m.keyWidth() - m.heads * latent.ropeSize + m.valueWidth() + output;
    // A GPT computes queries, keys and values with one matrix.
    return (m.isGpt() ? 1 : 3) * m.width + m.queryWidth() + m.keyWidth() + m.valueWidth() +
           (m.parts.attentionGate ? m.outputWidth() : 0) + output;
}

/// The MLP that every token passes, with the router and the projections around the routed experts.
ModuleSize commonMlpSize(const LanguageModel& m, LayerKind kind) {
    ModuleSize size = mlpSize(m, m.width, m.commonMlpWidth(kind), m.parts.mlpBias);
    if (!kind.experts) return size;
    const ExpertParts& experts = m.parts.experts;
    size.matrices += m.width * (experts.count + (experts.sharedGate ? 1 : 0) + 2 * experts.latentWidth);
    size.others += experts.routerBias ? experts.count : 0;
    return size;
}

}  // namespace

LayerKind LanguageModel::kindOf(std::int64_t layer) const {
    const auto at = static_cast<std::size_t>(layer);
    return {parts.experts.count > 0 && !parts.experts.denseLayers[at],
            parts.linearAttention.parameters > 0 && parts.linearAttention.layers[at],
            parts.extraAttention.parameters > 0 && parts.extraAttention.layers[at]};
}

void LanguageModel::countLayers(std::int64_t first, std::int64_t end, LayerCounts& counts) const {
    const bool uniform = parts.experts.count == 0 && parts.linearAttention.parameters == 0 &&
                         parts.extraAttention.parameters == 0;
    if (uniform) {
        counts.ofKind[LayerKind().index()] += end - first;
        return;
    }
    for (std::int64_t layer = first; layer < std::min(end, kMaxDecoderLayers); ++layer)
        ++counts.ofKind[kindOf(layer).index()];
}

LayerCounts LanguageModel::layerCounts() const {
    LayerCounts counts;
    countLayers(0, layers, counts);
    return counts;
}

std::int64_t LanguageModel::expertLayers() const {
    return layerCounts().sum([](LayerKind kind) { return std::int64_t{kind.experts}; });
}

bool LanguageModel::hasLinearAttention() const {
    return layerCounts().sum([](LayerKind kind) { return std::int64_t{kind.linearAttention}; }) > 0;
}

std::int64_t LanguageModel::positions() const {
    return parts.learnedPositions ? std::max(parts.positions, sequence) : 0;
}

std::int64_t LanguageModel::qkNormParameters() const {
    if (parts.qkNorm == QkNorm::None) return 0;
    return parts.qkNorm == QkNorm::Shared ? 2 * normParameters(*this, headSize()) : queryWidth() + keyWidth();
}

std::int64_t LanguageModel::attentionParameters(LayerKind kind) const {
    return attentionSize(*this, kind).total();
}

std::int64_t LanguageModel::expertParameters() const {
    return mlpSize(*this, routedWidth(), parts.experts.width, parts.experts.bias).total();
}

std::int64_t LanguageModel::routedParameters(LayerKind kind) const {
    return kind.experts ? parts.experts.count * expertParameters() : 0;
}

std::int64_t LanguageModel::layerParameters(LayerKind kind) const {
    return attentionParameters(kind) + commonMlpSize(*this, kind).total() + routedParameters(kind) +
           parts.layerNorms * normParameters(*this, width) + parts.extraParameters;
}

std::int64_t LanguageModel::queryValueAdapters() const {
    return 2 * width + queryWidth() + valueWidth();
}

std::int64_t LanguageModel::commonAdapters(LayerKind kind) const {
    return attentionAdapters(*this) + mlpAdapters(*this, width, commonMlpWidth(kind));
}

std::int64_t LanguageModel::routedAdapters(LayerKind kind) const {
    return kind.experts ? parts.experts.count * mlpAdapters(*this, routedWidth(), parts.experts.width) : 0;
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
    return embeddingParameters() +
           layerCounts().sum([this](LayerKind kind) { return layerParameters(kind); }) + headParameters();
}

std::int64_t LanguageModel::activeParameters() const {
    return parameters() -
           expertLayers() * (parts.experts.count - parts.experts.perToken) * expertParameters();
}

double LanguageModel::layerFlops(LayerKind kind) const {
    const std::int64_t matrices = attentionSize(*this, kind).matrices + commonMlpSize(*this, kind).matrices;
    return 2 * static_cast<double>(sequence) * static_cast<double>(matrices) + attentionFlops(kind) +
           routedFlops(kind);
}

double LanguageModel::attentionFlops(LayerKind kind) const {
    if (kind.linearAttention) return 0;
    return 2 * static_cast<double>(sequence * sequence) * static_cast<double>(queryWidth() + outputWidth());
}

double LanguageModel::routedFlops(LayerKind kind) const {
    if (!kind.experts) return 0;
    return 2 * static_cast<double>(sequence * parts.experts.perToken) *
           static_cast<double>(mlpSize(*this, routedWidth(), parts.experts.width, false).matrices);
}

double LanguageModel::headFlops() const {
    return 2 * static_cast<double>(sequence) *
           static_cast<double>(tokenParameters() + 2 * projectionParameters(*this));
}

double LanguageModel::trainingFlops(bool frozen) const {
    const LayerCounts counts = layerCounts();
    const double forward = counts.sum([this](LayerKind kind) { return layerFlops(kind); }) + headFlops();
    return frozen ? 2 * forward + counts.sum([this](LayerKind kind) { return attentionFlops(kind); })
                  : 3 * forward;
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

}  // namespace rondo
