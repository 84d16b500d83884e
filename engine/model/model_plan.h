#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "engine/spec/run_spec.h"
#include "engine/spec/sides.h"

namespace rondo {

struct LinearPlan {
    std::int64_t in = 0, out = 0;
    bool bias = true;
};
/// A convolution over a C×H×W picture.
struct ConvPlan {
    std::int64_t inChannels = 0, outChannels = 0;
    Sides kernel = 0, padding = 0, stride = 1;
    bool bias = true;
    std::int64_t groups = 1;

    Sides convolved(Sides image) const { return afterWindow(image, kernel, stride, padding); }
};
/// Over the last dimension.
struct LayerNormPlan {
    std::int64_t width = 0;
};
/// Normalises groups of channels of one picture. Unlike batch normalisation it uses no other samples, so a
/// batch may be divided into micro-batches.
struct GroupNormPlan {
    std::int64_t channels = 0, groups = 0;
};
/// Normalises over all samples of a batch. Besides scale and shift it keeps the mean and variance of the
/// batches so far, which evaluations use: tensors like the others, except that gradients don't change them.
struct BatchNormPlan {
    std::int64_t channels = 0;
};
/// Maps symbols (stored as floats) to vectors and adds a vector for each position.
struct EmbeddingPlan {
    std::int64_t symbols = 0, positions = 0, width = 0;
};
/// Adds a vector to the last dimension: the bias of a linear operation whose outputs are first summed over
/// ranks.
struct BiasPlan {
    std::int64_t width = 0;
};
/// Nothing but the operations in `before`.
struct PassPlan {};

/// Operations without parameters. Pool: the maximum or average of each window. Attention: causal, from
/// queries, keys and values side by side [B, T, 3·width] to [B, T, width]. Mean: of each channel of a
/// picture. TwoLogits: turns a single logit z into (0, z), whose softmax is (1 − σ(z), σ(z)).
enum class Fixed {
    Pool,
    Relu,
    Gelu,
    Attention,
    Mean,
    Flatten,
    AdaptivePool,
    Tanh,
    Sigmoid,
    Dropout,
    Normalise,
    LeakyRelu,
    Relu6,
    Silu,
    TwoLogits
};
struct FixedPlan {
    FixedPlan(Fixed operation) : kind(operation) {}
    static FixedPlan pool(Sides size, Sides stride) {
        FixedPlan plan(Fixed::Pool);
        plan.size = size;
        plan.stride = stride;
        return plan;
    }
    Fixed kind;
    Sides size = 2, stride = 2, padding = 0;  ///< of Pool; for AdaptivePool, `size` is that of the output
    bool average = false;
    double slope = 0;  ///< of LeakyRelu
    struct Dropout {
        double probability = 0;
        bool channels = false;
        std::uint64_t index = 0;  ///< among the model's dropout layers
        std::int64_t slice = 0;   ///< which of the equal slices of the features a tensor rank holds
    } dropout;
    Normalisation normalisation;

    Sides pooled(Sides image) const {
        return kind == Fixed::AdaptivePool ? size : afterWindow(image, size, stride, padding);
    }
};

struct TensorPlan {
    std::string name;  ///< "fc1.weight", as in a weights file
    std::vector<std::int64_t> shape;
    bool learned = true;  ///< by gradients
    std::int64_t elements() const;
};

/// The smallest piece of a model. One or two tensors are passed between operations: the stream, and beside it
/// the branch that will be added to it (a residual connection). An operation works on the last of them.
///
/// Within an operation the part with parameters comes last (except for adding the branch, which passes
/// gradients on unchanged). So the gradient of its parameters needs only the gradient of its own output.
struct OpPlan {
    std::vector<FixedPlan> before;  ///< in this order, ahead of `kind`
    std::variant<PassPlan, LinearPlan, ConvPlan, LayerNormPlan, GroupNormPlan, BatchNormPlan, EmbeddingPlan,
                 BiasPlan>
        kind;
    std::vector<TensorPlan> tensors;
    std::int64_t heads = 0;    ///< of Attention
    bool opensBranch = false;  ///< the result of `before` remains as the stream, that of `kind` is the branch
    bool swapsBranch =
        false;  ///< the result becomes the stream, so that the next operations project the shortcut
    bool closesBranch = false;        ///< the result is added to the stream, which ends the branch
    std::int64_t shortcutStride = 1;  ///< with closesBranch: every so many points of the stream are used,
                                      ///< with empty channels for missing ones
    /// This rank holds a slice of the weights, so the output, or the gradient of the input, must be summed
    /// over all ranks with slices. It concerns the tensor that the operation works on.
    bool sumsForward = false, sumsBackward = false;

    // Floating-point operations for one sample; a multiplication and its addition are two.
    double forwardFlops = 0, backwardInputFlops = 0, backwardWeightFlops = 0;
    std::int64_t outputElements = 0;  ///< floats of one sample in its result
    std::int64_t keptElements = 0;    ///< these and intermediate results

    std::int64_t parameters() const;
};

/// Operations that belong together. A model can be divided in front of every layer, where only one tensor is
/// passed.
struct LayerPlan {
    std::string name;  ///< "conv1", "fc2", "block3"
    std::vector<OpPlan> ops;
    std::vector<std::int64_t> outputShape{};  ///< of one sample's output
    std::string setting = "model.hidden";     ///< that says how many outputs it has

    std::int64_t parameters() const;
    double forwardFlops() const;
    double backwardInputFlops() const;
    double backwardWeightFlops() const;
    std::int64_t outputElements() const { return ops.empty() ? 0 : ops.back().outputElements; }
    std::int64_t activationElements() const;  ///< floats of one sample that its operations produce
};

/// A model as a list of layers, from which LibTorch computes it and from which costs are estimated without
/// LibTorch. All parameters lie in one buffer, layer by layer, operation by operation, weight before bias.
struct ModelPlan {
    /// Regression: the squared error of a single output, as in PyTorch's MSELoss.
    enum class Loss { CrossEntropy, SquaredError, Regression };
    SampleShape input;
    Loss loss = Loss::CrossEntropy;  ///< squared error: half of it, against one-hot labels
    std::vector<LayerPlan> layers;
    /// The first so many layers keep their weights, the first floats of the buffer. Always 0 where the model
    /// is in parts: StagePlan counts them there.
    int frozenLayers = 0;

    std::int64_t parameters() const;
    std::int64_t frozenParameters() const;
    /// Those that workers exchange and optimisers change: all behind the frozen ones.
    std::int64_t trainedParameters() const { return parameters() - frozenParameters(); }
    double forwardFlops() const;
    bool trainsBatchNorm() const;

    /// Images always enter a model with pixels from 0 to 1, and its first operation normalises them.
    Normalisation normalisation() const;
    void setNormalisation(const Normalisation& normalisation);
};

/// The plan of a model. Throws BadInput if it can't work on such samples (pictures too small for its
/// convolutions).
///   logistic  one linear layer
///   mlp       linear layers with ReLU between; [200, 200] on 28×28 is McMahan's 2NN, 199,210 parameters
///   cnn       McMahan et al. 2017: 5×5×32 same, pool, 5×5×64 same, pool, 512; 1,663,370 parameters on 28×28
///   small_cnn 3×3×32, pool, 3×3×64, pool, 64, as in many tutorials; 121,930 parameters on 28×28
///   least_squares  one linear layer with squared error
///   lenet     LeNet-5 (LeCun et al. 1998) with ReLU and max-pooling; 61,706 parameters on 28×28, and those
///             of a normalisation behind each layer but the last, if wanted
///   resnet20  He et al. 2016 for small pictures, shortcuts without parameters (their option A), with group
///             instead of batch normalisation; 269,722 parameters with three colours and ten classes
///   transformer  decoder only, causal, pre-norm; a layer of the plan is a block
///   layers    those that are listed, and a linear layer for the classes; the errors name the text that
///             doesn't fit. Written out, mlp, cnn, small_cnn and lenet give the same plans as by their names
ModelPlan planModel(const ModelSpec& model, const SampleShape& input);
/// The plan of a run's model. If its settings give modelled weights a size, the parameters are scaled to it;
/// each operation keeps its share of them, and its arithmetic. Frozen layers have no backward arithmetic.
/// Throws BadInput also if no layer would learn.
ModelPlan planModel(const RunSpec& spec, const SampleShape& input);

}  // namespace rondo
