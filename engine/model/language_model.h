#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "engine/spec/model_spec.h"

namespace rondo {

/// A GPT has biases, layer normalisation, dropout, learned positions and an MLP of two matrices.
constexpr DecoderParts gptParts(std::int64_t positions = 0) {
    return {.gatedMlp = false,
            .norm = DecoderNorm::Layer,
            .qkvBias = true,
            .projectionBias = true,
            .mlpBias = true,
            .dropout = true,
            .learnedPositions = true,
            .positions = positions};
}

/// What distinguishes the layers of one model.
struct LayerKind {
    bool experts = false, linearAttention = false, extraAttention = false;

    static constexpr std::size_t kCount = 8;
    static constexpr LayerKind at(std::size_t index) {
        return {(index & 1U) != 0, (index & 2U) != 0, (index & 4U) != 0};
    }
    constexpr std::size_t index() const {
        return (experts ? 1U : 0U) | (linearAttention ? 2U : 0U) | (extraAttention ? 4U : 0U);
    }
};

/// The number of layers of each kind.
struct LayerCounts {
    std::array<std::int64_t, LayerKind::kCount> ofKind{};

    /// Calls `visit(kind, count)` for each kind that occurs.
    void forEach(const auto& visit) const {
        for (std::size_t index = 0; index < ofKind.size(); ++index)
            if (ofKind[index] > 0) visit(LayerKind::at(index), ofKind[index]);
    }
    /// The sum of `ofLayer(kind)` over all layers.
    auto sum(const auto& ofLayer) const {
        using Value = decltype(ofLayer(LayerKind()));
        Value total = 0;
        forEach(
            [&](LayerKind kind, std::int64_t count) { total += static_cast<Value>(count) * ofLayer(kind); });
        return total;
    }
};

/// The shape of a decoder-only transformer, and the parameters and arithmetic that follow from it.
struct LanguageModel {
    DecoderParts parts;
    std::int64_t layers = 0, width = 0, heads = 0, kvHeads = 0, mlpWidth = 0, sequence = 0, vocabulary = 0;
    bool tiedEmbeddings = true;

    bool isGpt() const { return parts == gptParts(parts.positions) && kvHeads == heads && tiedEmbeddings; }
    bool isLlama() const { return parts == DecoderParts(); }

    bool hasLatentAttention() const { return parts.latent.kvRank > 0; }
    std::int64_t expertLayers() const;
    bool hasExperts() const { return parts.experts.count > 0 && expertLayers() > 0; }
    bool hasLinearAttention() const;

    LayerKind kindOf(std::int64_t layer) const;
    /// Adds the layers from `first` to before `end`.
    void countLayers(std::int64_t first, std::int64_t end, LayerCounts& counts) const;
    LayerCounts layerCounts() const;

    std::int64_t headSize() const { return parts.headSize ? *parts.headSize : width / heads; }
    std::int64_t valueSize() const { return hasLatentAttention() ? parts.latent.valueSize : headSize(); }
    std::int64_t queryWidth() const { return headSize() * heads; }
    std::int64_t keyWidth() const { return headSize() * (hasLatentAttention() ? heads : kvHeads); }
    std::int64_t valueWidth() const { return valueSize() * (hasLatentAttention() ? heads : kvHeads); }
    std::int64_t outputWidth() const {
        return valueSize() * heads;
    }  ///< of the attention, before its projection
    /// Of the MLP that every token passes: the dense one, or the shared experts.
    std::int64_t commonMlpWidth(LayerKind kind) const {
        return kind.experts ? parts.experts.sharedWidth : mlpWidth;
    }
    /// Of a token as the routed experts receive it.
    std::int64_t routedWidth() const {
        return parts.experts.latentWidth > 0 ? parts.experts.latentWidth : width;
    }
    std::int64_t embeddingWidth() const { return parts.embeddingWidth.value_or(width); }
    std::int64_t positions() const;  ///< with a learned embedding

    std::int64_t tokenParameters() const { return vocabulary * embeddingWidth(); }
    std::int64_t qkNormParameters() const;  ///< of one layer
    std::int64_t attentionParameters(LayerKind kind) const;
    std::int64_t expertParameters() const;                ///< of one routed expert
    std::int64_t routedParameters(LayerKind kind) const;  ///< of all routed experts in a layer
    std::int64_t layerParameters(LayerKind kind = {}) const;
    // LoRA's adapters of rank 1. Their number grows in proportion to the rank.
    std::int64_t queryValueAdapters() const;  ///< of one layer
    std::int64_t commonAdapters(
        LayerKind kind) const;  ///< on the attention and on the MLP that every token passes
    std::int64_t routedAdapters(LayerKind kind) const;  ///< on all routed experts of a layer
    std::int64_t embeddingParameters() const;           ///< of everything before the first layer
    /// The final normalisation and, unless it is tied, the output layer.
    std::int64_t headParameters() const;
    std::int64_t parameters() const;
    /// All parameters but the routed experts that a token does not use.
    std::int64_t activeParameters() const;

    // The forward pass of one sequence. A multiplication and its addition are two operations, and attention
    // is counted without its causal mask, as is usual for MFU.
    double layerFlops(LayerKind kind = {}) const;
    /// The part of layerFlops() that grows with the square of the sequence.
    double attentionFlops(LayerKind kind = {}) const;
    double routedFlops(LayerKind kind) const;  ///< the part in the routed experts
    double headFlops() const;
    /// Forward and backward through the whole model, without recomputation. Frozen weights need no gradients.
    double trainingFlops(bool frozen = false) const;

    bool operator==(const LanguageModel&) const = default;
};

/// Empty unless the model is a GPT, a Llama or another decoder.
std::optional<LanguageModel> languageModelOf(const ModelSpec& model);
ModelSpec modelSpecOf(const LanguageModel& model);

}  // namespace rondo
