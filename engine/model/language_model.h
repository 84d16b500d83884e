#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "engine/settings/spec/model_spec.h"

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

/// The shape of a dense decoder-only transformer, and the parameters and arithmetic that follow from it.
struct LanguageModel {
    DecoderParts parts;
    std::int64_t layers = 0, width = 0, heads = 0, kvHeads = 0, mlpWidth = 0, sequence = 0, vocabulary = 0;
    bool tiedEmbeddings = true;

    bool isGpt() const { return parts == gptParts(parts.positions) && kvHeads == heads && tiedEmbeddings; }
    bool isLlama() const { return parts == DecoderParts(); }

    std::int64_t headSize() const { return parts.headSize ? *parts.headSize : width / heads; }
    std::int64_t queryWidth() const { return headSize() * heads; }
    std::int64_t kvWidth() const { return headSize() * kvHeads; }
    std::int64_t embeddingWidth() const { return parts.embeddingWidth.value_or(width); }
    std::int64_t positions() const;  ///< with a learned embedding

    std::int64_t tokenParameters() const { return vocabulary * embeddingWidth(); }
    std::int64_t qkNormParameters() const;  ///< of one layer
    std::int64_t layerParameters() const;
    std::int64_t embeddingParameters() const;  ///< of everything before the first layer
    /// The final normalisation and, unless it is tied, the output layer.
    std::int64_t headParameters() const;
    std::int64_t parameters() const;

    // The forward pass of one sequence. A multiplication and its addition are two operations, and attention
    // is counted without its causal mask, as is usual for MFU.
    double layerFlops() const;
    double attentionFlops() const;  ///< the part of layerFlops() that grows with the square of the sequence
    double headFlops() const;
    /// Forward and backward through the whole model, without recomputation.
    double trainingFlops() const;

    bool operator==(const LanguageModel&) const = default;
};

/// Empty unless the model is a GPT, a Llama or another decoder.
std::optional<LanguageModel> languageModelOf(const ModelSpec& model);
ModelSpec modelSpecOf(const LanguageModel& model);

struct NamedModel {
    std::string_view name, title;  ///< "llama3-8b" and "Llama 3 8B"
    LanguageModel model;
};
/// GPT-2, GPT-3, Llama 2 and Llama 3, each from its smallest to its largest size.
std::span<const NamedModel> namedModels();
/// Ignores case, spaces, hyphens, dots and underscores, and knows short names such as "gpt2" and "gpt-3".
const NamedModel* findNamedModel(std::string_view name);
/// The named model with this shape, whatever its sequence length; otherwise null.
const NamedModel* namedModelLike(const LanguageModel& model);
/// The title of that model; otherwise "GPT", "Llama" or "Decoder".
std::string_view titleOf(const LanguageModel& model);

}  // namespace rondo
