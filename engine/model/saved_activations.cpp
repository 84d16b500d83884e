#include "engine/model/saved_activations.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/base/functions.h"

namespace rondo {

namespace {

const std::vector<std::int64_t>& shapeEntering(const ModelPlan& model, int layer) {
    return layer == 0 ? model.input.dims : model.layers[static_cast<std::size_t>(layer - 1)].outputShape;
}

/// Follows one sample through the operations of training/tensors/layers.cpp, and adds up what they save.
class SavedTensorCounter {
  public:
    SavedTensorCounter(const ModelPlan& model, int firstLayer, bool needsGradient)
        : positions_(model.input.positions),
          elements_(inputBytesPerSample(model, firstLayer) / kFloat),
          needsGradient_(needsGradient) {
        if (const auto& shape = shapeEntering(model, firstLayer); shape.size() == 3) {
            height_ = shape[1];
            width_ = shape[2];
        }
    }

    std::int64_t count(const LayerPlan& layer, bool trained) {
        for (const OpPlan& op : layer.ops) {
            for (const FixedPlan& fixed : op.before) apply(fixed, op.heads);
            needsGradient_ |= trained && !op.tensors.empty();
            if (op.opensBranch) stream_ = {elements_, height_, width_, saved_, channelsLast_};
            apply(op);
            if (op.swapsBranch) std::tie(elements_, height_, width_, saved_, channelsLast_) = stream_;
            if (op.closesBranch) produce(elements_);
        }
        return std::exchange(bytes_, 0);
    }

  private:
    static constexpr std::int64_t kFloat = 4, kIndex = 8;

    void save(std::int64_t bytes) { bytes_ += needsGradient_ ? bytes : 0; }
    void saveCurrent() {
        if (!saved_) save(kFloat * elements_);
        saved_ = needsGradient_;
    }
    void produce(std::int64_t elements) {
        elements_ = elements;
        saved_ = false;
    }
    /// A change of the memory format copies an image, unless it has a single channel or pixel.
    void convertTo(bool channelsLast) {
        const std::int64_t pixels = height_ * width_;
        if (std::exchange(channelsLast_, channelsLast) != channelsLast && pixels > 1 && elements_ > pixels)
            produce(elements_);
    }
    void resize(Sides size) {
        height_ = size.height;
        width_ = size.width;
    }

    void apply(const FixedPlan& fixed, std::int64_t heads) {
        const std::int64_t channels = elements_ / (height_ * width_);
        switch (fixed.kind) {
            case Fixed::Normalise:
                return produce(elements_);
            case Fixed::Dropout:
                save(kFloat * (fixed.dropout.channels ? channels : elements_));  // the mask
                return produce(elements_);
            case Fixed::Tanh:
            case Fixed::Sigmoid:
            case Fixed::Relu:
                produce(elements_);
                return saveCurrent();
            case Fixed::TwoLogits:
                return produce(2);
            case Fixed::Gelu:
            case Fixed::LeakyRelu:
            case Fixed::Relu6:
            case Fixed::Silu:
                saveCurrent();
                return produce(elements_);
            case Fixed::Pool:
            case Fixed::AdaptivePool:
                // LibTorch computes a global average as a mean, which saves nothing.
                if (fixed.kind == Fixed::Pool || !fixed.average || fixed.size != 1) saveCurrent();
                resize(fixed.pooled({height_, width_}));
                produce(channels * height_ * width_);
                return save(fixed.average ? 0 : kIndex * elements_);
            case Fixed::Attention:  // queries, keys and values by head, and the softmax of the scores
                save(kFloat * (elements_ + heads * positions_ * positions_));
                return produce(elements_ / 3);
            case Fixed::Mean:
                produce(channels);
                break;
            case Fixed::Flatten:
                convertTo(false);
                break;
        }
        height_ = width_ = 1;
    }

    /// Normalisations also save a mean and a deviation for each group of values.
    void apply(const OpPlan& op) {
        std::visit(Overloaded{[](const PassPlan&) {}, [](const BiasPlan&) {},
                              [&](const LinearPlan&) { saveCurrent(); },
                              [&](const BatchNormPlan&) { saveCurrent(); },
                              [&](const EmbeddingPlan&) { save(kIndex * positions_); },
                              [&](const ConvPlan& conv) {
                                  convertTo(true);
                                  saveCurrent();
                                  resize(conv.convolved({height_, width_}));
                              },
                              [&](const LayerNormPlan&) {
                                  saveCurrent();
                                  save(2 * kFloat * positions_);
                              },
                              [&](const GroupNormPlan& norm) {
                                  convertTo(false);
                                  saveCurrent();
                                  save(2 * kFloat * norm.groups);
                              }},
                   op.kind);
        if (!std::holds_alternative<PassPlan>(op.kind)) produce(op.outputElements);
    }

    const std::int64_t positions_;
    std::int64_t elements_, height_ = 1, width_ = 1;  ///< of the current tensor
    bool needsGradient_, saved_ = false, channelsLast_ = false;
    std::tuple<std::int64_t, std::int64_t, std::int64_t, bool, bool>
        stream_;  ///< the same of a residual block's input
    std::int64_t bytes_ = 0;
};

}  // namespace

std::int64_t inputBytesPerSample(const ModelPlan& model, int layer) {
    return 4 * (layer == 0 ? model.input.features()
                           : model.layers[static_cast<std::size_t>(layer - 1)].outputElements());
}

std::int64_t liveElements(const ModelPlan& model, const LayerPlan& layer, int index) {
    std::int64_t peak = 0, input = inputBytesPerSample(model, index) / 4, stream = 0;
    for (const OpPlan& op : layer.ops) {
        if (op.opensBranch || op.swapsBranch) stream = input;
        peak = std::max(peak, stream + input + std::max(op.keptElements, op.outputElements));
        if (op.closesBranch) stream = 0;
        input = op.outputElements;
    }
    return peak;
}

std::vector<std::int64_t> savedBytesPerSample(const ModelPlan& model, std::span<const LayerPlan> layers,
                                              int firstLayer, int frozenLayers) {
    SavedTensorCounter counter(model, firstLayer, firstLayer > frozenLayers);
    std::vector<std::int64_t> bytes;
    bytes.reserve(layers.size());
    int index = firstLayer;
    for (const LayerPlan& layer : layers) bytes.push_back(counter.count(layer, index++ >= frozenLayers));
    if (!layers.empty() && index == std::ssize(model.layers))
        bytes.back() += 4 * layers.back().outputElements();  // the log-probabilities
    return bytes;
}

}  // namespace rondo
