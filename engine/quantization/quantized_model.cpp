#include "engine/quantization/quantized_model.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace rondo {

namespace {

constexpr double kMaxActivation = 255;
/// Bounds the bias and the sum of products, so that the accumulator stays below 2³¹ even with the rounding
/// errors of ten million inputs.
constexpr double kMaxAccumulator = 1 << 28;

QuantizationParams affineParams(const ValueRange& range) {
    const double span = static_cast<double>(range.max) - static_cast<double>(range.min);
    if (!(span > 0)) return {};
    const double scale = span / kMaxActivation;
    return {scale, static_cast<std::int32_t>(std::lround(-static_cast<double>(range.min) / scale))};
}

/// Searches for the scale that minimises a channel's squared quantisation error. With few bits, clipping the
/// largest weights beats covering their full range.
double minErrorScale(std::span<const float> weights, int max) {
    double largest = 0;
    for (const float weight : weights) largest = std::max(largest, std::abs(static_cast<double>(weight)));
    double best = 0, minError = std::numeric_limits<double>::infinity();
    for (int cut = 0; cut < 12 && largest > 0; ++cut) {
        const double scale = largest * (1 - 0.05 * cut) / max;
        double error = 0;
        for (const float weight : weights) {
            const double number = std::clamp<double>(std::round(weight / scale), -max, max);
            error += (weight - number * scale) * (weight - number * scale);
        }
        if (error < minError) minError = error, best = scale;
    }
    return best;
}

/// Quantises a layer's weights and biases, and returns each output channel's accumulator scale.
std::vector<double> quantizeWeights(const WeightedLayer& from, double inputScale, int max,
                                    QuantizedLayer& to) {
    const auto perChannel = static_cast<std::size_t>(from.shape.weightsPerChannel());
    std::vector<double> scales;
    for (std::size_t channel = 0; channel < from.biases.size(); ++channel) {
        const auto weights = std::span(from.weights).subspan(channel * perChannel, perChannel);
        double l1Norm = 0;
        for (const float weight : weights) l1Norm += std::abs(static_cast<double>(weight));
        const double bias = from.biases[channel];
        const double scale =
            std::max({minErrorScale(weights, max), std::abs(bias) / inputScale / kMaxAccumulator,
                      l1Norm * kMaxActivation / kMaxAccumulator, 1e-30});
        for (const float weight : weights)
            to.weights.push_back(
                static_cast<std::int8_t>(std::clamp<double>(std::round(weight / scale), -max, max)));
        to.biases.push_back(static_cast<std::int32_t>(std::lround(bias / (inputScale * scale))));
        to.weightScales.push_back(scale);
        scales.push_back(inputScale * scale);
    }
    return scales;
}

/// Converts real multipliers to fixed point with a shared shift, so that the largest uses 31 bits.
void setMultipliers(const std::vector<double>& multipliers, QuantizedLayer& layer) {
    constexpr int kMaxShift = 62;
    int exponent = 0;
    std::frexp(*std::ranges::max_element(multipliers), &exponent);
    layer.shift = std::clamp(31 - exponent, 1, kMaxShift);
    for (const double multiplier : multipliers)
        layer.multipliers.push_back(static_cast<std::uint32_t>(
            std::min(std::round(std::ldexp(multiplier, layer.shift)), std::ldexp(1, 31))));
}

/// Returns sum · multiplier / 2^shift, rounded half away from zero and saturated to ±(2³¹ − 1).
std::int32_t requantize(std::int32_t sum, std::uint32_t multiplier, int shift) {
    const std::uint64_t magnitude = static_cast<std::uint64_t>(std::abs(static_cast<std::int64_t>(sum)));
    const std::uint64_t result = (magnitude * multiplier + (std::uint64_t{1} << (shift - 1))) >> shift;
    const auto max = static_cast<std::uint64_t>(std::numeric_limits<std::int32_t>::max());
    const auto saturated = static_cast<std::int32_t>(std::min(result, max));
    return sum < 0 ? -saturated : saturated;
}

/// The accumulator of one output channel at (y, x), before bias and pooling.
std::int32_t accumulateAt(const FusedLayer& shape, std::span<const std::int16_t> weights,
                          std::span<const std::int16_t> input, std::int64_t y, std::int64_t x) {
    std::int32_t sum = 0;
    // Skip the kernel columns in the padding. The rest are contiguous in both the input and the weights.
    const std::int64_t left = x * shape.stride - shape.padding;
    const std::int64_t from = std::max<std::int64_t>(0, -left);
    const std::int64_t until = std::min(shape.kernel, shape.input.width - left);
    for (std::int64_t row = 0; row < shape.kernel; ++row) {
        const std::int64_t inY = y * shape.stride + row - shape.padding;
        if (inY < 0 || inY >= shape.input.height) continue;
        const std::int16_t* const values =
            input.data() + (inY * shape.input.width + left + from) * shape.input.channels;
        const std::int16_t* const taps = weights.data() + (row * shape.kernel + from) * shape.input.channels;
        const std::int64_t count = (until - from) * shape.input.channels;
        for (std::int64_t i = 0; i < count; ++i) sum += values[i] * taps[i];
    }
    return sum;
}

/// The max-pooled accumulators plus bias, as [position][channel]. A pooling layer pools its input instead.
std::vector<std::int32_t> accumulate(const QuantizedLayer& layer, std::span<const std::int16_t> input) {
    const FusedLayer& shape = layer.shape;
    const std::int64_t channels = shape.output.channels;
    std::vector<std::int32_t> sums(static_cast<std::size_t>(shape.output.elements()));
    std::vector<std::int16_t> weights(static_cast<std::size_t>(shape.weightsPerChannel()));
    for (std::int64_t channel = 0; channel < channels; ++channel) {
        std::copy_n(layer.weights.begin() + channel * shape.weightsPerChannel(), weights.size(),
                    weights.begin());
        for (std::int64_t position = 0; position < shape.output.height * shape.output.width; ++position) {
            std::int32_t max = std::numeric_limits<std::int32_t>::min();
            for (std::int64_t window = 0; window < shape.pool * shape.pool; ++window) {
                const std::int64_t y = position / shape.output.width * shape.poolStride + window / shape.pool;
                const std::int64_t x = position % shape.output.width * shape.poolStride + window % shape.pool;
                const std::int32_t value =
                    shape.weighted
                        ? accumulateAt(shape, weights, input, y, x)
                        : input[static_cast<std::size_t>((y * shape.input.width + x) * channels + channel)];
                max = std::max(max, value);
            }
            const auto c = static_cast<std::size_t>(channel);
            sums[static_cast<std::size_t>(position * channels + channel)] =
                shape.weighted ? max + layer.biases[c] : max;
        }
    }
    return sums;
}

}  // namespace

QuantizedModel::QuantizedModel(const ModelPlan& plan, std::span<const float> weights,
                               const ActivationRanges& ranges, Precision precision)
    : precision_(precision) {
    const std::vector<WeightedLayer> layers = fusedWeights(plan, weights);
    if (ranges.size() != layers.size() + 1)
        throw BadInput(Problem{"", "the calibrated activation ranges belong to a different model"});
    input_ =
        plan.input.dims.size() == 3 ? QuantizationParams{1 / kMaxActivation, 0} : affineParams(ranges[0]);
    QuantizationParams input = input_;
    for (std::size_t i = 0; i < layers.size(); ++i) {
        QuantizedLayer& layer = layers_.emplace_back();
        layer.shape = layers[i].shape;
        layer.output = input;
        if (!layer.shape.weighted) continue;
        const bool last = i + 1 == layers.size();
        const ValueRange& range = ranges[i + 1];
        layer.output = last ? QuantizationParams{1.0 / kLogitScale, 0}
                            : affineParams({layer.shape.relu ? 0 : range.min, range.max});
        std::vector<double> multipliers =
            quantizeWeights(layers[i], input.scale, precision == Precision::Int4 ? 7 : 127, layer);
        for (double& multiplier : multipliers) multiplier /= layer.output.scale;
        setMultipliers(multipliers, layer);
        input = layer.output;
    }
}

QuantizedModel::Outputs QuantizedModel::forward(std::span<const std::uint8_t> sample) const {
    Outputs results;
    std::vector<std::int16_t> input;
    for (const std::uint8_t number : sample)
        input.push_back(static_cast<std::int16_t>(number - input_.zeroPoint));
    for (const QuantizedLayer& layer : layers_) {
        std::vector<std::int32_t> sums = accumulate(layer, input);
        if (layer.shape.weighted)
            for (std::size_t i = 0; i < sums.size(); ++i)
                sums[i] = requantize(sums[i], layer.multipliers[i % layer.multipliers.size()], layer.shift);
        if (&layer == &layers_.back()) {
            results.scores = std::move(sums);
            break;
        }
        input.clear();
        for (const std::int32_t number : sums)
            input.push_back(static_cast<std::int16_t>(
                std::clamp(number, -layer.output.zeroPoint, 255 - layer.output.zeroPoint)));
        results.layers.push_back(input);
    }
    return results;
}

std::vector<std::uint8_t> QuantizedModel::quantizeInput(const Samples& samples, std::int64_t index) const {
    std::vector<std::uint8_t> bytes;
    for (const float value : channelsLastSample(samples, index))
        bytes.push_back(static_cast<std::uint8_t>(
            std::clamp<double>(std::round(value / input_.scale) + input_.zeroPoint, 0, kMaxActivation)));
    return bytes;
}

}  // namespace rondo
