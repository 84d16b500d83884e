#include "engine/model/large/layer_activations.h"

namespace rondo {

namespace {

/// The bytes that a layer keeps per token.
struct BytesPerToken {
    std::int64_t outside = 0, inside = 0;  ///< of the regions that tensor parallelism divides
    std::int64_t perScore = 0;
    std::int64_t routed = 0;  ///< in the routed experts
};

BytesPerToken bytesPerToken(const LanguageModel& model, LayerKind kind, bool fused) {
    const DecoderParts& parts = model.parts;
    // A layer norm keeps its input, and the next matrix product keeps its output. A Llama's norm consists of
    // several operations, which keep a 32-bit input and the unscaled result as well. Fused into the product,
    // it keeps only its input.
    const bool llamaStyle = parts.gatedMlp && parts.norm != DecoderNorm::Layer;
    const std::int64_t norm = !llamaStyle ? 4 : fused ? 2 : 8, masks = parts.dropout ? 2 : 0;
    // Queries, keys, values and the attention's output, and what the norms of the first two keep.
    const std::int64_t qkNorm = parts.qkNorm == QkNorm::None ? 0 : fused || !llamaStyle ? 2 : 6;
    const std::int64_t attention = (2 + qkNorm) * (model.queryWidth() + model.keyWidth()) +
                                   2 * model.valueWidth() +
                                   (parts.attentionGate ? 6 : 2) * model.outputWidth();
    // The activation's input and output, and with a gate also the values and the product. A fused gate keeps
    // only its two inputs.
    const std::int64_t mlp = parts.gatedMlp && !fused ? 8 : 4;
    // The softmax's output, which a Llama computes in 32 bits, and dropout's mask and output.
    const std::int64_t softmax = llamaStyle && !fused ? 6 : 2;
    // Each expert keeps its copy of a token. PyTorch keeps the expert's output too, for the router's
    // gradient.
    const std::int64_t expert = (fused ? 2 : 4) * model.routedWidth() + mlp * parts.experts.width;
    const std::int64_t latent = model.hasLatentAttention() ? parts.latent.queryRank + parts.latent.kvRank : 0;
    return {(parts.layerNorms * norm + masks) * model.width + norm * latent,
            attention + mlp * model.commonMlpWidth(kind),
            kind.linearAttention ? 0 : softmax + (parts.dropout ? 3 : 0),
            kind.experts ? parts.experts.perToken * expert : 0};
}

}  // namespace

LayerActivations::LayerActivations(const LanguageModel& model, const ParallelPlan& plan, LayerKind kind) {
    const auto tokens =
        static_cast<double>(model.sequence * plan.microBatch) / static_cast<double>(plan.context);
    const auto ranks = static_cast<double>(plan.tensor);
    const double sequenceRanks = plan.layers.sequenceParallel ? ranks : 1;
    const auto withoutScores = [&](const BytesPerToken& bytes) {
        return tokens * static_cast<double>(bytes.outside) / sequenceRanks +
               tokens *
                   (static_cast<double>(bytes.inside) +
                    static_cast<double>(bytes.routed) * plan.expertLoad()) /
                   ranks;
    };
    const bool fused = plan.fusesKernels();
    const BytesPerToken bytes = bytesPerToken(model, kind, fused);

    hidden = 2 * tokens * static_cast<double>(model.width);
    input = hidden / sequenceRanks;
    routed =
        kind.experts ? 2 * tokens * static_cast<double>(model.routedWidth()) / ranks * plan.expertLoad() : 0;
    scores = plan.layers.flashAttention
                 ? 0
                 : tokens * static_cast<double>(bytes.perScore * model.heads * model.sequence) / ranks;
    // With sequence parallelism, PyTorch keeps the gathered inputs of the attention and the MLP. Megatron-LM
    // gathers them again.
    layer = withoutScores(bytes) + scores + (fused ? 0 : 2 * (hidden - input));
    kept = plan.layers.recompute == Recomputation::Full ? input
           : plan.layers.recompute == Recomputation::Selective
               ? withoutScores(bytesPerToken(model, kind, true))
               : layer;
    logits = 4 * tokens * static_cast<double>(model.vocabulary) / ranks;
    // PyTorch's cross-entropy holds the log-probabilities and two gradients of their size at once.
    // Megatron-LM's works in place.
    loss = fused ? logits : 3 * logits + hidden;
}

}  // namespace rondo
