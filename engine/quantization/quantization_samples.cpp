#include "engine/quantization/quantization_samples.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <cmath>
#include <vector>

#include "engine/quantization/quantized_model.h"

namespace rondo {

namespace {

/// The lines of `file` from the one that starts with `first` to the one that contains `last`.
boost::json::value cPassageOf(std::string_view file, std::string_view part, std::string_view first,
                              std::string_view last) {
    const std::size_t begin = file.find("\n" + std::string(first)) + 1;
    const std::size_t end = file.find('\n', file.find(last, begin) + last.size());
    boost::json::array lines;
    for (std::size_t at = begin; begin > 0 && end != std::string_view::npos && at <= end;) {
        const std::string_view line = file.substr(at, file.find('\n', at) - at);
        lines.emplace_back(line);
        at += line.size() + 1;
    }
    return {{"part", part},
            {"first_line", 1 + std::ranges::count(file.substr(0, begin), '\n')},
            {"lines", std::move(lines)}};
}

}  // namespace

boost::json::value weightSampleOf(const ModelPlan& plan, std::span<const float> weights,
                                  const ActivationRanges& ranges) {
    constexpr std::size_t kMaxSampled = 12;
    const std::vector<WeightedLayer> layers = fusedWeights(plan, weights);
    const auto layer = std::ranges::find_if(layers, [](const auto& one) { return one.shape.weighted; });
    const auto channel = std::span(layer->weights).first(layer->weights.size() / layer->biases.size());
    const auto largest = static_cast<std::size_t>(
        std::ranges::max_element(channel, {}, [](float weight) { return std::abs(weight); }) -
        channel.begin());
    std::vector<std::size_t> indices(std::min(kMaxSampled, channel.size()));
    for (std::size_t i = 0; i < indices.size(); ++i) indices[i] = i * channel.size() / indices.size();
    *(std::ranges::upper_bound(indices, largest) - 1) = largest;

    boost::json::array floats;
    for (const std::size_t index : indices) floats.emplace_back(channel[index]);
    boost::json::object sample{{"layer", layer->shape.name}, {"float32", std::move(floats)}};
    for (const Precision precision : {Precision::Int8, Precision::Int4}) {
        const QuantizedModel model(plan, weights, ranges, precision);
        const QuantizedLayer& rounded = model.layers()[static_cast<std::size_t>(layer - layers.begin())];
        boost::json::array integers;
        for (const std::size_t index : indices) integers.emplace_back(int{rounded.weights[index]});
        sample[nameOf(precision)] = {{"scale", rounded.weightScales.front()},
                                     {"integers", std::move(integers)}};
    }
    return sample;
}

boost::json::value cExcerptOf(std::string_view file) {
    return boost::json::array{cPassageOf(file, "weights", "static const uint8_t ", "{\n"),
                              cPassageOf(file, "arithmetic", "        for (i = 0; i < count;", "sum +="),
                              cPassageOf(file, "layers",
                                         file.find("\nstatic uint8_t arena[") == std::string_view::npos
                                             ? "void rondo_scores(const uint8_t sample[RONDO_INPUTS], "
                                               "int32_t scores[RONDO_CLASSES]) {"
                                             : "static uint8_t arena[",
                                         "\n}")};
}

}  // namespace rondo
