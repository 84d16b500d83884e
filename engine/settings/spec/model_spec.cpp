#include "engine/settings/spec/model_spec.h"

#include "engine/settings/spec/layer_words.h"
#include "engine/settings/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr IntegerLimits kMlpWidths{1, 1 << 20};

void describeLanguageModel(SpecVisitor& v, auto& model) {
    v.integer({"layers", "Layers", "Number of transformer layers (L)"}, model.layers, {1, 1024});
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
               .newer = true},
              positions, {0, 1 << 21});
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
            layers, 128);
    makePlain(layers);
}

void WeightsSpec::describe(SpecVisitor& v) {
    v.file(
        {.key = "start_from",
         .label = "Start from",
         .help = "Initial weights: a .safetensors file from an earlier run, a checkpoint or PyTorch. If "
                 "empty, they are initialised from the seed. A last layer that does not fit is reinitialised",
         .applies = !modelled,
         .newer = true},
        startFrom);
    v.integer({.key = "frozen",
               .label = "Frozen layers",
               .help = "Number of layers, counted from the input, that are not trained",
               .unit = "layers",
               .newer = true},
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
