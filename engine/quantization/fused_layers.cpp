#include "engine/quantization/fused_layers.h"

#include <algorithm>

#include "engine/base/functions.h"

namespace rondo {

namespace {

/// Counts the kernel taps that fall inside an axis of this length, summed over `count` kernel positions.
std::int64_t tapsInside(const FusedLayer& layer, std::int64_t length, std::int64_t count) {
    std::int64_t taps = 0;
    for (std::int64_t position = 0; position < count; ++position) {
        const std::int64_t begin = position * layer.stride - layer.padding;
        taps += std::min(begin + layer.kernel, length) - std::max<std::int64_t>(begin, 0);
    }
    return taps;
}

/// Walks through a model's operations and groups them into fused layers.
class Fuser {
  public:
    explicit Fuser(const ModelPlan& plan) : sequence_(plan.input.isSequence()) {
        const auto& dims = plan.input.dims;
        current_ = dims.size() == 3 ? FeatureMapShape{dims[1], dims[2], dims[0]}
                                    : FeatureMapShape{1, 1, plan.input.features()};
        pixels_ = dims.size() == 3;
    }

    void add(const LayerPlan& layer, const OpPlan& op) {
        if (!problems_.empty()) return;
        name_ = layer.name;
        if (op.opensBranch || op.closesBranch) return unsupported("a residual connection");
        for (const FixedPlan& fixed : op.before) apply(fixed);
        std::visit(Overloaded{
                       [&](const PassPlan&) {},
                       [&](const LinearPlan& linear) { addLinear(linear); },
                       [&](const ConvPlan& conv) { addConvolution(conv); },
                       [&](const BatchNormPlan&) { addNorm(); },
                       [&](const LayerNormPlan&) { unsupported("layer normalisation"); },
                       [&](const GroupNormPlan&) { unsupported("group normalisation"); },
                       [&](const EmbeddingPlan&) { unsupported("an embedding"); },
                       [&](const BiasPlan&) { unsupported("a separate bias layer"); },
                   },
                   op.kind);
        weights_ += op.parameters();
    }

    Result<std::vector<FusedLayer>> take() {
        if (!problems_.empty()) return std::move(problems_);
        return std::move(layers_);
    }

  private:
    /// Records an unsupported operation. Only the first one is reported.
    void unsupported(const std::string& what) {
        if (!problems_.empty()) return;
        problems_.push_back({name_, what + " cannot be quantised. Quantisation supports linear, conv, pool "
                                           "and relu layers, and batch normalisation directly after a layer. "
                                           "To export the model in fp32, use --to onnx or --to torch"});
    }

    void apply(const FixedPlan& fixed) {
        switch (fixed.kind) {
            case Fixed::Relu:
                return addRelu();
            case Fixed::Pool:
                if (fixed.average) return unsupported("average pooling");
                if (fixed.padding != 0) return unsupported("padded pooling");
                if (!fixed.size.isSquare() || !fixed.stride.isSquare()) return unsupported("oblong pooling");
                return addPool(fixed.size.height, fixed.stride.height);
            case Fixed::Normalise:
                begin(current_).normalisesInput = true;
                layers_.back().name = "normalise";
                return;
            case Fixed::Dropout:
                return;
            case Fixed::AdaptivePool:
                return unsupported("adaptive pooling");
            case Fixed::Tanh:
                return unsupported("tanh");
            case Fixed::Sigmoid:
                return unsupported("sigmoid");
            case Fixed::Flatten:
                flattened_ = current_;
                current_ = {1, 1, current_.elements()};
                return;
            case Fixed::Gelu:
                return unsupported("GELU");
            case Fixed::LeakyRelu:
                return unsupported("LeakyReLU");
            case Fixed::Relu6:
                return unsupported("ReLU6");
            case Fixed::Silu:
                return unsupported("SiLU");
            case Fixed::TwoLogits:
                layers_.back().output = current_ = {1, 1, 2};
                layers_.back().zeroChannels = 1;
                return;
            case Fixed::Attention:
                return unsupported("attention");
            case Fixed::Mean:
                return unsupported("global average pooling");
        }
    }

    /// ReLU commutes with max pooling, so it is fused into the last layer that has weights.
    void addRelu() {
        for (std::size_t i = layers_.size(); i-- > 0;)
            if (layers_[i].weighted) {
                layers_[i].relu = true;
                return;
            }
        if (!pixels_) unsupported("a ReLU before the first layer");  // on pixels it has no effect
    }

    /// Consecutive max-pooling layers merge into one with a larger window.
    void addPool(std::int64_t size, std::int64_t stride) {
        const auto side = [&](std::int64_t length) { return (length - size) / stride + 1; };
        const FeatureMapShape output{side(current_.height), side(current_.width), current_.channels};
        if (!layers_.empty()) {
            FusedLayer& last = layers_.back();
            const std::int64_t window = last.pool + (size - 1) * last.poolStride;
            if (!last.weighted || window == last.poolStride * stride) {
                last.pool = window;
                last.poolStride *= stride;
                last.output = current_ = output;
                return;
            }
        }
        FusedLayer& only = begin(output);
        only.name = "pool";
        only.weighted = only.bias = false;
        only.pool = size;
        only.poolStride = stride;
    }

    void addLinear(const LinearPlan& linear) {
        if (sequence_) return unsupported("a linear layer over a sequence");
        FusedLayer& layer = begin({1, 1, linear.out});
        layer.bias = linear.bias;
        layer.flattened = flattened_.channels > 0 ? flattened_ : layer.input;
        flattened_ = {};
    }

    void addConvolution(const ConvPlan& conv) {
        if (conv.groups > 1) unsupported("a grouped convolution");
        if (!conv.kernel.isSquare() || !conv.stride.isSquare() || !conv.padding.isSquare())
            unsupported("an oblong convolution");
        if (conv.padding.height >= conv.kernel.height) unsupported("a padding as wide as the kernel");
        const Sides size = conv.convolved({current_.height, current_.width});
        FusedLayer& layer = begin({size.height, size.width, conv.outChannels});
        layer.kernel = conv.kernel.height;
        layer.padding = conv.padding.height;
        layer.stride = conv.stride.height;
        layer.bias = conv.bias;
    }

    void addNorm() {
        const bool followsLayer = !layers_.empty() && layers_.back().weighted && !layers_.back().relu &&
                                  layers_.back().pool == 1 && !layers_.back().batchNormOffset &&
                                  !layers_.back().normalisesInput && flattened_.channels == 0;
        if (!followsLayer) return unsupported("batch normalisation that does not directly follow a layer");
        layers_.back().batchNormOffset = weights_;
    }

    FusedLayer& begin(const FeatureMapShape& output) {
        FusedLayer& layer = layers_.emplace_back();
        layer.name = name_;
        layer.input = current_;
        layer.output = current_ = output;
        layer.weightOffset = weights_;
        return layer;
    }

    const bool sequence_;
    bool pixels_ = false;
    FeatureMapShape current_, flattened_;
    std::string name_;
    std::int64_t weights_ = 0;
    std::vector<FusedLayer> layers_;
    Problems problems_;
};

}  // namespace

std::int64_t FusedLayer::multiplications() const {
    if (!weighted) return 0;
    return tapsInside(*this, input.height, output.height * pool) *
           tapsInside(*this, input.width, output.width * pool) * input.channels * output.channels;
}

Result<std::vector<FusedLayer>> fuseLayers(const ModelPlan& plan) {
    if (plan.input.isRegression())
        return Problem{"model",
                       "integer inference and the export to C need a classifier, but this model predicts a "
                       "number (regression); export it to ONNX or TorchScript instead"};
    Fuser fuser(plan);
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops) fuser.add(layer, op);
    return fuser.take();
}

}  // namespace rondo
