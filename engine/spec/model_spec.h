#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

struct LogisticModel {
    static constexpr std::string_view kind = "logistic";
    bool operator==(const LogisticModel&) const = default;
};
struct MlpModel {
    static constexpr std::string_view kind = "mlp";
    std::vector<std::int64_t> hidden{200, 200};
    void describe(SpecVisitor&);
    bool operator==(const MlpModel&) const = default;
};
struct CnnModel {
    static constexpr std::string_view kind = "cnn";
    bool operator==(const CnnModel&) const = default;
};
/// Batch: over all samples of a batch, and in the evaluation over those that were trained with. Group: over
/// groups of channels of one sample.
enum class Norm { None, Batch, Group };
constexpr auto namesOf(Norm) {
    return nameList("none", "batch", "group");
}
struct LenetModel {
    static constexpr std::string_view kind = "lenet";
    Norm norm = Norm::None;  ///< behind each layer but the last
    void describe(SpecVisitor&);
    bool operator==(const LenetModel&) const = default;
};
/// One linear layer and half the squared distance from the one-hot labels.
struct LeastSquaresModel {
    static constexpr std::string_view kind = "least_squares";
    bool operator==(const LeastSquaresModel&) const = default;
};
struct SmallCnnModel {
    static constexpr std::string_view kind = "small_cnn";
    bool operator==(const SmallCnnModel&) const = default;
};
/// Decoder only, causal; a hidden layer of four times its width in each block.
struct TransformerModel {
    static constexpr std::string_view kind = "transformer";
    std::int64_t layers = 2, width = 64, heads = 4;
    void describe(SpecVisitor&);
    bool operator==(const TransformerModel&) const = default;
};
struct Resnet20Model {
    static constexpr std::string_view kind = "resnet20";
    bool operator==(const Resnet20Model&) const = default;
};
/// A logit for each class, or a single logit for the second of two classes.
enum class OutputKind : std::uint8_t { Softmax, Sigmoid };
constexpr auto namesOf(OutputKind) {
    return nameList("softmax", "sigmoid");
}
/// Layers that the user lists (layer_words.h). The linear layer that gives the classes comes behind them.
struct LayersModel {
    static constexpr std::string_view kind = "layers";
    std::vector<std::string> layers{"linear 64", "relu"};
    bool outputBias = true;
    OutputKind output = OutputKind::Softmax;
    void describe(SpecVisitor&);
    bool operator==(const LayersModel&) const = default;
};
/// A GPT at its real size, shape-only. The defaults are GPT-2 small.
struct GptModel {
    static constexpr std::string_view kind = "gpt";
    std::int64_t layers = 12, width = 768, heads = 12, sequence = 1024, vocabulary = 50'257;
    std::optional<std::int64_t> mlpWidth;  ///< four times the width if empty
    std::int64_t positions = 0;            ///< learned position embeddings, if there are more than `sequence`
    void describe(SpecVisitor&);
    bool operator==(const GptModel&) const = default;
};
/// A Llama at its real size, shape-only. The defaults are Llama 3 8B.
struct LlamaModel {
    static constexpr std::string_view kind = "llama";
    std::int64_t layers = 32, width = 4096, heads = 32, sequence = 8192, vocabulary = 128'256;
    std::int64_t kvHeads = 8, mlpWidth = 14'336;
    bool tiedEmbeddings = false;
    void describe(SpecVisitor&);
    bool operator==(const LlamaModel&) const = default;
};
/// A weight and a bias, only a weight, or no parameters.
enum class DecoderNorm : std::uint8_t { Layer, Rms, Unweighted };
constexpr auto namesOf(DecoderNorm) {
    return nameList("layer", "rms", "unweighted");
}
/// Whether queries and keys are normalised, with weights that all heads share or with their own.
enum class QkNorm : std::uint8_t { None, Shared, PerHead };
constexpr auto namesOf(QkNorm) {
    return nameList("none", "shared", "per_head");
}
inline constexpr std::int64_t kMaxDecoderLayers = 1024, kMaxExperts = 4096, kMaxExpertWidth = 1 << 16,
                              kMaxExtraParameters = std::int64_t{1} << 36;
/// Some of a decoder's layers, counted from 0.
using LayerSet = std::bitset<kMaxDecoderLayers>;
/// The mixture of experts that replaces the MLP in all layers but `denseLayers`.
struct ExpertParts {
    std::int64_t count = 0;  ///< of routed experts; 0 for a dense model
    std::int64_t perToken = 2, width = 1024;
    std::int64_t sharedWidth = 0;  ///< of all shared experts together
    /// Group-limited routing chooses a token's experts from `chosenGroups` of the `groups`.
    std::int64_t groups = 1, chosenGroups = 1;
    bool sharedGate = false, bias = false, routerBias = false;
    LayerSet denseLayers = {};
    /// Of the latent space into which tokens are projected for the routed experts; 0 if there is none.
    std::int64_t latentWidth = 0;
    bool operator==(const ExpertParts&) const = default;
};
/// Multi-head latent attention (DeepSeek-V2). The head size is that of the queries and keys.
struct LatentAttention {
    std::int64_t kvRank = 0;     ///< 0 for ordinary attention
    std::int64_t queryRank = 0;  ///< 0 if the queries are not compressed
    std::int64_t ropeSize = 64, valueSize = 128;
    bool operator==(const LatentAttention&) const = default;
};
/// A module that only some layers have, and of which only the size matters.
struct LayerModule {
    std::int64_t parameters = 0;
    LayerSet layers = {};
    bool operator==(const LayerModule&) const = default;
};
/// What a decoder is built from, besides its sizes. The defaults are a Llama's.
struct DecoderParts {
    std::optional<std::int64_t> headSize = {};  ///< width / heads if empty
    bool gatedMlp = true;
    DecoderNorm norm = DecoderNorm::Rms;
    std::int64_t layerNorms = 2;  ///< in each layer
    QkNorm qkNorm = QkNorm::None;
    bool embeddingNorm = false, finalNorm = true;
    bool qkvBias = false, projectionBias = false, mlpBias = false, outputBias = false;
    bool dropout = false;
    bool learnedPositions = false;
    std::int64_t positions = 0;  ///< as in GptModel
    /// Set if the token embeddings have their own width, and are projected to and from the layers' width.
    std::optional<std::int64_t> embeddingWidth = {};
    bool attentionGate = false;
    std::int64_t extraParameters = 0;  ///< in each layer, such as attention sinks
    ExpertParts experts = {};
    LatentAttention latent = {};
    LayerModule linearAttention = {};  ///< replaces the attention
    LayerModule extraAttention = {};   ///< adds to it, like the indexer of sparse attention
    bool operator==(const DecoderParts&) const = default;
};
/// Any other decoder at its real size, shape-only.
struct DecoderModel {
    static constexpr std::string_view kind = "decoder";
    LlamaModel sizes;
    DecoderParts parts;
    void describe(SpecVisitor&);
    bool operator==(const DecoderModel&) const = default;
};
using ModelSpec =
    std::variant<LogisticModel, MlpModel, CnnModel, LenetModel, LeastSquaresModel, SmallCnnModel,
                 TransformerModel, Resnet20Model, LayersModel, GptModel, LlamaModel, DecoderModel>;

/// Where the weights come from, and which of them learn. Keys of "model", whatever its kind.
struct WeightsSpec {
    std::string startFrom;    ///< a file with the initial weights; empty: they are drawn from the seed
    std::int64_t frozen = 0;  ///< the first so many layers keep their initial weights
    /// No weights, only time and bytes as if there were: virtual time for models and worlds that no computer
    /// could hold.
    bool modelled = false;
    std::optional<double> megabytes;  ///< of all parameters, instead of what the kind has; MB = 10⁶ bytes
    void describe(SpecVisitor&);
    bool operator==(const WeightsSpec&) const = default;
};

}  // namespace rondo
