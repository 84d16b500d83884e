#include "engine/quantization/float_model.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "engine/base/half_float.h"

namespace rondo {

namespace {

constexpr float kNormEpsilon = 1e-5F;  ///< LibTorch's default

void roundToFp16(std::vector<float>& values) {
    for (float& value : values) value = floatOfHalf(halfOf(value));
}

/// Folds a batch normalisation (scale, shift, running mean, running variance) into the preceding layer.
void foldBatchNorm(WeightedLayer& layer, std::span<const float> norm) {
    const auto channels = static_cast<std::size_t>(layer.shape.output.channels);
    const auto perChannel = static_cast<std::size_t>(layer.shape.weightsPerChannel());
    for (std::size_t c = 0; c < channels; ++c) {
        const float scale = norm[c] / std::sqrt(norm[3 * channels + c] + kNormEpsilon);
        for (float& weight : std::span(layer.weights).subspan(c * perChannel, perChannel)) weight *= scale;
        layer.biases[c] = (layer.biases[c] - norm[2 * channels + c]) * scale + norm[channels + c];
    }
}

/// Transposes one output channel's weights from PyTorch's CHW layout to HWC.
void toChannelsLast(const FusedLayer& shape, std::span<const float> from, std::span<float> to) {
    const bool linear = shape.flattened.channels > 0;
    const auto channels = static_cast<std::size_t>(linear ? shape.flattened.channels : shape.input.channels);
    const std::size_t points = from.size() / channels;
    for (std::size_t channel = 0; channel < channels; ++channel)
        for (std::size_t point = 0; point < points; ++point)
            to[point * channels + channel] = from[channel * points + point];
}

/// Computes all output channels at (y, x), before pooling. The weights are [row][column][in][out].
void convolveAt(const WeightedLayer& layer, std::span<const float> input, std::int64_t y, std::int64_t x,
                std::vector<float>& sums) {
    const FusedLayer& shape = layer.shape;
    std::ranges::copy(layer.biases, sums.begin());
    const std::size_t outputs = sums.size();
    float* const into = sums.data();
    for (std::int64_t row = 0; row < shape.kernel; ++row) {
        const std::int64_t inY = y * shape.stride + row - shape.padding;
        if (inY < 0 || inY >= shape.input.height) continue;
        for (std::int64_t column = 0; column < shape.kernel; ++column) {
            const std::int64_t inX = x * shape.stride + column - shape.padding;
            if (inX < 0 || inX >= shape.input.width) continue;
            const float* const point = input.data() + (inY * shape.input.width + inX) * shape.input.channels;
            const float* from = layer.weights.data() + (row * shape.kernel + column) * shape.input.channels *
                                                           static_cast<std::int64_t>(outputs);
            for (std::int64_t channel = 0; channel < shape.input.channels; ++channel, from += outputs) {
                const float value = point[channel];
                if (value == 0) continue;  // about half of a ReLU's outputs are 0
                for (std::size_t i = 0; i < outputs; ++i) into[i] += value * from[i];
            }
        }
    }
}

std::vector<float> forwardLayer(const WeightedLayer& layer, std::span<const float> input) {
    const FusedLayer& shape = layer.shape;
    const auto channels = static_cast<std::size_t>(shape.output.channels);
    std::vector<float> output(static_cast<std::size_t>(shape.output.elements()),
                              -std::numeric_limits<float>::infinity());
    std::vector<float> sums(channels);
    float* pooled = output.data();
    for (std::int64_t y = 0; y < shape.output.height; ++y)
        for (std::int64_t x = 0; x < shape.output.width; ++x, pooled += channels)
            for (std::int64_t window = 0; window < shape.pool * shape.pool; ++window) {
                const std::int64_t atY = y * shape.poolStride + window / shape.pool;
                const std::int64_t atX = x * shape.poolStride + window % shape.pool;
                if (shape.weighted)
                    convolveAt(layer, input, atY, atX, sums);
                else
                    std::copy_n(input.data() + (atY * shape.input.width + atX) * shape.input.channels,
                                channels, sums.begin());
                for (std::size_t i = 0; i < channels; ++i) pooled[i] = std::max(pooled[i], sums[i]);
            }
    if (shape.relu)
        for (float& value : output) value = std::max(value, 0.0F);
    return output;
}

}  // namespace

std::vector<WeightedLayer> fusedWeights(const ModelPlan& plan, std::span<const float> weights) {
    auto fused = fuseLayers(plan);
    if (!fused) throw BadInput(fused.problems());
    std::vector<WeightedLayer> layers;
    for (const FusedLayer& shape : *fused) {
        WeightedLayer& layer = layers.emplace_back(WeightedLayer{shape, {}, {}});
        if (!shape.weighted) continue;
        const auto at = static_cast<std::size_t>(shape.weightOffset);
        const auto count = static_cast<std::size_t>(shape.weights());
        const auto channels = static_cast<std::size_t>(shape.output.channels);
        layer.weights.resize(count);
        if (shape.normalisesInput) {
            const Normalisation scaling = plan.normalisation();
            for (std::size_t c = 0; c < channels; ++c) {
                layer.weights[c * channels + c] = static_cast<float>(1 / scaling.std[c]);
                layer.biases.push_back(static_cast<float>(-scaling.mean[c] / scaling.std[c]));
            }
            continue;
        }
        const std::size_t perChannel = count / channels, stored = channels - shape.zeroChannels;
        for (std::size_t c = 0; c < stored; ++c)
            toChannelsLast(
                shape, weights.subspan(at + c * perChannel, perChannel),
                std::span(layer.weights).subspan((shape.zeroChannels + c) * perChannel, perChannel));
        layer.biases.resize(channels);
        if (shape.bias)
            std::ranges::copy(weights.subspan(at + stored * perChannel, stored),
                              std::span(layer.biases).last(stored).begin());
        if (shape.batchNormOffset)
            foldBatchNorm(layer,
                          weights.subspan(static_cast<std::size_t>(*shape.batchNormOffset), 4 * channels));
    }
    return layers;
}

FloatModel::FloatModel(std::vector<WeightedLayer> layers, bool fp16)
    : layers_(std::move(layers)), fp16_(fp16) {
    for (WeightedLayer& layer : layers_) {
        const std::vector<float> weights = layer.weights;
        const std::size_t outputs = layer.biases.size();
        const std::size_t perChannel = outputs > 0 ? weights.size() / outputs : 0;
        for (std::size_t channel = 0; channel < outputs; ++channel)
            for (std::size_t i = 0; i < perChannel; ++i)
                layer.weights[i * outputs + channel] = weights[channel * perChannel + i];
        if (!fp16_) continue;
        roundToFp16(layer.weights);
        roundToFp16(layer.biases);
    }
}

std::vector<std::vector<float>> FloatModel::forward(std::span<const float> sample) const {
    std::vector<std::vector<float>> results;
    results.reserve(layers_.size());
    for (const WeightedLayer& layer : layers_) {
        results.push_back(forwardLayer(layer, results.empty() ? sample : std::span(results.back())));
        if (fp16_) roundToFp16(results.back());
    }
    return results;
}

std::vector<float> channelsLastSample(const Samples& samples, std::int64_t index) {
    std::vector<float> planar(static_cast<std::size_t>(samples.shape.features()));
    samples.gather(std::span(&index, 1), planar);
    if (samples.shape.dims.size() != 3 || samples.shape.dims[0] == 1) return planar;
    const auto channels = static_cast<std::size_t>(samples.shape.dims[0]);
    const std::size_t points = planar.size() / channels;
    std::vector<float> sample(planar.size());
    for (std::size_t channel = 0; channel < channels; ++channel)
        for (std::size_t point = 0; point < points; ++point)
            sample[point * channels + channel] = planar[channel * points + point];
    return sample;
}

ActivationRanges calibrateRanges(const ModelPlan& plan, std::span<const float> weights,
                                 const Samples& train) {
    if (train.shape.dims != plan.input.dims)
        throw BadInput(Problem{"data", "the sample shape does not match the model's input"});
    std::vector<WeightedLayer> layers = fusedWeights(plan, weights);
    const double macs = std::accumulate(layers.begin(), layers.end(), 1.0, [](double all, const auto& layer) {
        return all + static_cast<double>(layer.shape.multiplications());
    });
    constexpr double kMaxMacs = 4e9;  // MACs, which take a second or two
    const auto affordable = static_cast<std::int64_t>(
        std::clamp(kMaxMacs / macs, 8.0, static_cast<double>(kMaxCalibrationSamples)));
    const FloatModel model(std::move(layers));
    ActivationRanges ranges;
    const auto observe = [&ranges](std::size_t tensor, const std::vector<float>& values) {
        if (ranges.size() <= tensor) ranges.resize(tensor + 1);
        for (const float value : values) {
            if (!std::isfinite(value))
                throw BadInput(Problem{
                    "",
                    "cannot calibrate the model: its activations are not finite, because training diverged"});
            ranges[tensor].min = std::min(ranges[tensor].min, value);
            ranges[tensor].max = std::max(ranges[tensor].max, value);
        }
    };
    for (std::int64_t i = 0; i < std::min(affordable, train.size()); ++i) {
        const std::vector<float> sample = channelsLastSample(train, i);
        observe(0, sample);
        const auto results = model.forward(sample);
        for (std::size_t layer = 0; layer < results.size(); ++layer) observe(layer + 1, results[layer]);
    }
    if (ranges.empty()) throw BadInput(Problem{"data", "there are no training samples to calibrate with"});
    return ranges;
}

}  // namespace rondo
