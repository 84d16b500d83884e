#include "engine/spec/model_spec.h"

#include "engine/spec/layer_words.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr IntegerLimits kMlpWidths{1, 1 << 20};

void describeLanguageModel(SpecVisitor& v, auto& model) {
    v.integer({"layers", "Layers", "Number of transformer layers (L)"}, model.layers, {1, kMaxDecoderLayers});
    v.integer({"width", "Width", "Hidden size (h)"}, model.width, {1, 1 << 17});
    v.integer({"heads", "Attention heads", "Attention heads per layer; their number must divide the width"},
              model.heads, {1, 1024});
    v.integer({"sequence", "Sequence length", "Tokens in each training sequence (s)", "tokens"},
              model.sequence, {1, 1 << 20});
    v.integer({"vocabulary", "Vocabulary", "Size of the vocabulary (V)", "tokens"}, model.vocabulary,
              {1, 1 << 22});
}

void describePositions(SpecVisitor& v, std::int64_t& positions, bool learned) {
    v.integer({.key = "positions",
               .label = "Positions",
               .help = "Number of learned position embeddings, if it exceeds the sequence length",
               .applies = learned,
               .unset = positions == 0},
              positions, {0, 1 << 21});
}

/// A setting that has an effect only if `applies`.
Field partField(std::string_view key, std::string_view label, std::string_view help, bool applies = true) {
    return {.key = key, .label = label, .help = help, .applies = applies};
}

void describeLayerSet(SpecVisitor& v, const Field& field, LayerSet& layers) {
    std::vector<std::int64_t> numbers;
    for (std::size_t layer = 0; numbers.size() < layers.count(); ++layer)
        if (layers[layer]) numbers.push_back(static_cast<std::int64_t>(layer));
    v.integers(field, numbers, {0, kMaxDecoderLayers - 1}, layers.size());
    layers.reset();
    for (const std::int64_t layer : numbers)
        if (layer >= 0 && layer < kMaxDecoderLayers) layers.set(static_cast<std::size_t>(layer));
}

void describeExperts(SpecVisitor& v, ExpertParts& experts) {
    v.integer({"count", "Experts", "Routed experts in each layer (E); 0 for a dense model"}, experts.count,
              {0, kMaxExperts});
    const bool on = experts.count > 0;
    v.integer(partField("per_token", "Experts per token", "The router chooses this many experts (top k)", on),
              experts.perToken, {1, kMaxExperts});
    v.integer(partField("width", "Expert width", "Hidden size of each routed expert", on), experts.width,
              {1, kMaxExpertWidth});
    v.integer(partField("shared_width", "Shared width",
                        "Total hidden size of the shared experts, which process every token", on),
              experts.sharedWidth, {0, kMlpWidths.high});
    v.integer({.key = "latent_width",
               .label = "Latent width",
               .help = "Width to which tokens are projected for the routed experts; 0 for the model's width",
               .applies = on,
               .unset = experts.latentWidth == 0},
              experts.latentWidth, {0, kMaxExpertWidth});
    v.integer(partField("groups", "Expert groups", "Groups of experts for group-limited routing", on),
              experts.groups, {1, kMaxExperts});
    v.integer(partField("chosen_groups", "Groups per token",
                        "Each token's experts come from this many groups, which limits its traffic", on),
              experts.chosenGroups, {1, kMaxExperts});
    v.boolean(partField("shared_gate", "Shared gate", "A learned gate scales the shared experts", on),
              experts.sharedGate);
    v.boolean(partField("bias", "Expert bias", "The routed experts have biases", on), experts.bias);
    v.boolean(partField("router_bias", "Router bias", "The router has a bias", on), experts.routerBias);
    describeLayerSet(
        v, partField("dense_layers", "Dense layers", "Layers with an ordinary MLP, counted from 0", on),
        experts.denseLayers);
}

void describeLatentAttention(SpecVisitor& v, LatentAttention& latent) {
    constexpr std::int64_t kMaxRank = 1 << 16;
    v.integer(
        {"kv_rank", "Key-value rank", "Width of the compressed keys and values; 0 for ordinary attention"},
        latent.kvRank, {0, kMaxRank});
    const bool on = latent.kvRank > 0;
    v.integer(partField("query_rank", "Query rank", "Width of the compressed queries; 0 if uncompressed", on),
              latent.queryRank, {0, kMaxRank});
    v.integer(partField("rope_size", "RoPE size", "The part of the head size that carries the position", on),
              latent.ropeSize, {0, 4096});
    v.integer(partField("value_size", "Value size", "Width of each head's values", on), latent.valueSize,
              {1, 4096});
}

void describeModule(SpecVisitor& v, LayerModule& module) {
    v.integer({"parameters", "Parameters", "Its parameters in one layer"}, module.parameters,
              {0, kMaxExtraParameters});
    describeLayerSet(
        v, partField("layers", "Layers", "The layers that have it, counted from 0", module.parameters > 0),
        module.layers);
}

/// A group that is written only if it is used.
template <class Part>
void describePart(SpecVisitor& v, Field field, Part& part, void (*describe)(SpecVisitor&, Part&)) {
    field.unset = part == Part();
    v.group(field, [&] { describe(v, part); });
}

}  // namespace

void GptModel::describe(SpecVisitor& v) {
    describeLanguageModel(v, *this);
    v.optionalInteger(
        {"mlp_width", "MLP width", "Hidden size of each layer's MLP; if empty, four times the width"},
        mlpWidth, kMlpWidths);
    describePositions(v, positions, true);
}

void LlamaModel::describe(SpecVisitor& v) {
    describeLanguageModel(v, *this);
    v.integer({"kv_heads", "Key-value heads",
               "Heads for keys and values; fewer than the attention heads give grouped-query attention"},
              kvHeads, {1, 1024});
    v.integer({"mlp_width", "MLP width", "Hidden size of each layer's MLP"}, mlpWidth, kMlpWidths);
    v.boolean({"tied_embeddings", "Tied embeddings",
               "The output layer shares its weights with the token embedding"},
              tiedEmbeddings);
}

void DecoderModel::describe(SpecVisitor& v) {
    sizes.describe(v);
    v.optionalInteger(
        {"head_size", "Head size", "Width of each attention head; if empty, the width divided by the heads"},
        parts.headSize, {1, 4096});
    v.boolean(
        {"gated_mlp", "Gated MLP", "The MLP has a gate, and so three matrices instead of two, as in SwiGLU"},
        parts.gatedMlp);
    choose(v,
           {"norm_kind", "Normalisation",
            "layer has a weight and a bias, rms only a weight, and unweighted no parameters"},
           parts.norm);
    v.integer(
        {"layer_norms", "Norms per layer",
         "1 if attention and MLP share their input, usually 2, and 4 if their outputs are normalised too"},
        parts.layerNorms, {1, 4});
    choose(v,
           {"qk_norm", "QK norm",
            "Normalise queries and keys, with weights that the heads share or with weights for each head"},
           parts.qkNorm);
    v.boolean({"embedding_norm", "Embedding norm", "Normalise the embeddings before the first layer"},
              parts.embeddingNorm);
    v.boolean({"final_norm", "Final norm", "Normalise the last layer's output"}, parts.finalNorm);
    v.boolean({"qkv_bias", "QKV bias", "The query, key and value projections have biases"}, parts.qkvBias);
    v.boolean({"projection_bias", "Projection bias", "The attention's output projection has a bias"},
              parts.projectionBias);
    v.boolean({"mlp_bias", "MLP bias", "The MLP's matrices have biases"}, parts.mlpBias);
    v.boolean({"output_bias", "Output bias", "The output layer has a bias"}, parts.outputBias);
    v.boolean({"dropout", "Dropout", "The layers use dropout, and keep its masks for the backward pass"},
              parts.dropout);
    v.boolean({"learned_positions", "Learned positions",
               "Add a learned embedding for each position, instead of using RoPE or ALiBi"},
              parts.learnedPositions);
    describePositions(v, parts.positions, parts.learnedPositions);
    v.optionalInteger({"embedding_width", "Embedding width",
                       "Width of the token embeddings, if they are projected to and from the layers' width"},
                      parts.embeddingWidth, {1, 1 << 17});
    v.boolean({.key = "attention_gate",
               .label = "Attention gate",
               .help = "A projection of the queries' size gates the attention's output",
               .unset = !parts.attentionGate},
              parts.attentionGate);
    v.integer({.key = "extra_parameters",
               .label = "Extra parameters",
               .help = "Further parameters in each layer, such as attention sinks",
               .unset = parts.extraParameters == 0},
              parts.extraParameters, {0, kMaxExtraParameters});
    describePart(v, {"experts", "Mixture of experts", "Routed and shared experts that replace the MLP"},
                 parts.experts, describeExperts);
    describePart(v, {"latent_attention", "Latent attention", "Multi-head latent attention (MLA)"},
                 parts.latent, describeLatentAttention);
    describePart(v,
                 {"linear_attention", "Linear attention",
                  "Linear attention or a state-space model that replaces the attention in some layers"},
                 parts.linearAttention, describeModule);
    describePart(v,
                 {"extra_attention", "Extra attention",
                  "An addition to the attention of some layers, such as the indexer of sparse attention"},
                 parts.extraAttention, describeModule);
}

void MlpModel::describe(SpecVisitor& v) {
    v.integers({"hidden", "Hidden layers", "Width of each hidden layer, from input to output"}, hidden,
               {1, 65'536}, 64);
}

void LenetModel::describe(SpecVisitor& v) {
    choose(v,
           {"norm", "Normalisation",
            "Normalisation after every layer but the last. batch uses statistics of the batch, which fails "
            "on non-IID data; group uses groups of channels of one sample"},
           norm);
}

void TransformerModel::describe(SpecVisitor& v) {
    v.integer({"layers", "Layers", "Number of transformer blocks, each with self-attention and an MLP"},
              layers, {1, 256});
    v.integer({"width", "Width", "Embedding dimension (d_model)"}, width, {1, 8192});
    v.integer({"heads", "Attention heads", "Attention heads per block; their number must divide the width"},
              heads, {1, 256});
}

void LayersModel::describe(SpecVisitor& v) {
    v.texts({"layers", "Layers",
             "Layers from input to output, such as: conv 16 5x5, relu, pool 2, linear 64, relu. The final "
             "classification layer is added automatically"},
            layers, 1024);
    makePlain(layers);
    v.boolean({.key = "output_bias",
               .label = "Output bias",
               .help = "The output layer has a bias",
               .unset = outputBias},
              outputBias);
    choose(
        v,
        {.key = "output",
         .label = "Output",
         .help = "softmax has an output for each class. sigmoid has a single output for two classes, "
                 "and trains with the binary cross-entropy. In regression, either has a single linear output",
         .unset = output == OutputKind::Softmax},
        output);
}

void WeightsSpec::describe(SpecVisitor& v) {
    v.file(
        {.key = "start_from",
         .label = "Start from",
         .help = "Initial weights: a .safetensors file from an earlier run, a checkpoint or PyTorch. If "
                 "empty, they are initialised from the seed. A last layer that does not fit is reinitialised",
         .applies = !modelled,
         .unset = startFrom.empty()},
        startFrom);
    v.integer({.key = "frozen",
               .label = "Frozen layers",
               .help = "Number of layers, counted from the input, that are not trained",
               .unit = "layers",
               .unset = frozen == 0},
              frozen, {0, 100'000});
    static constexpr auto weights = nameList("real", "shape_only");
    std::size_t chosen = modelled ? 1 : 0;
    v.choice({"weights", "Weights",
              "shape_only allocates no tensors and simulates only their compute time and traffic, for large "
              "models and clusters"},
             chosen, weights);
    modelled = chosen == 1;
    v.optionalReal(
        {"megabytes", "Model size", "Size of shape-only weights; if empty, the model's real size", "MB"},
        megabytes, {.low = 1e-3, .high = 1e6});
}

}  // namespace rondo
