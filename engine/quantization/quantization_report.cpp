#include "engine/quantization/quantization_report.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <cmath>
#include <functional>
#include <numeric>

#include "engine/base/format_text.h"
#include "engine/base/shared_work.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/quantization/quantized_model.h"

namespace rondo {

namespace {

namespace json = boost::json;

/// Every layer's dequantised output for one test sample.
using LayerOutputs = std::vector<std::vector<float>>;
using ForwardFunction = std::function<LayerOutputs(std::int64_t)>;

ForwardFunction forwardFunction(const ModelPlan& plan, std::span<const float> weights,
                                const ActivationRanges& ranges, const Samples& test, Precision precision) {
    if (precision == Precision::Float || precision == Precision::Half) {
        const FloatModel model(fusedWeights(plan, weights), precision == Precision::Half);
        return
            [model, &test](std::int64_t sample) { return model.forward(channelsLastSample(test, sample)); };
    }
    const QuantizedModel model(plan, weights, ranges, precision);
    return [model, &test](std::int64_t sample) {
        const QuantizedModel::Outputs outputs = model.forward(model.quantizeInput(test, sample));
        LayerOutputs results;
        const auto add = [&](const auto& layer, double scale) {
            results.emplace_back();
            for (const auto number : layer) results.back().push_back(static_cast<float>(number * scale));
        };
        for (std::size_t i = 0; i < outputs.layers.size(); ++i)
            add(outputs.layers[i], model.layers()[i].output.scale);
        add(outputs.scores, 1.0 / QuantizedModel::kLogitScale);
        return results;
    };
}

/// One layer's sums of squares: of its error against fp32, and of the fp32 output.
struct ErrorSums {
    double difference = 0, value = 0;
};
/// The result for one sample.
struct SampleResult {
    std::size_t prediction = 0, fp32Prediction = 0;
    std::vector<ErrorSums> layers;
};

std::size_t argmaxClass(const std::vector<float>& scores) {
    return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

SampleResult compare(const LayerOutputs& results, const LayerOutputs& exact) {
    SampleResult evaluated{argmaxClass(results.back()), argmaxClass(exact.back()), {}};
    for (std::size_t layer = 0; layer < exact.size(); ++layer) {
        ErrorSums& sums = evaluated.layers.emplace_back();
        for (std::size_t i = 0; i < exact[layer].size(); ++i) {
            const double value = exact[layer][i], difference = results[layer][i] - value;
            sums.difference += difference * difference;
            sums.value += value * value;
        }
    }
    return evaluated;
}

PrecisionResult summarize(const std::vector<SampleResult>& evaluated, const Samples& test) {
    PrecisionResult model;
    std::int64_t correct = 0, same = 0;
    std::vector<ErrorSums> sums(evaluated.front().layers.size());
    for (std::size_t i = 0; i < evaluated.size(); ++i) {
        correct += evaluated[i].prediction == test.labels[i];
        same += evaluated[i].prediction == evaluated[i].fp32Prediction;
        for (std::size_t layer = 0; layer < sums.size(); ++layer) {
            sums[layer].difference += evaluated[i].layers[layer].difference;
            sums[layer].value += evaluated[i].layers[layer].value;
        }
    }
    const auto count = static_cast<double>(evaluated.size());
    model.accuracy = static_cast<double>(correct) / count;
    model.agreement = static_cast<double>(same) / count;
    for (const ErrorSums& layer : sums)
        model.errors.push_back(layer.value > 0 ? std::sqrt(layer.difference / layer.value) : 0);
    return model;
}

constexpr auto kHeadings = nameList("fp32", "fp16", "int8", "int4 weights");

}  // namespace

QuantizationReport evaluateQuantization(const ModelPlan& plan, std::span<const float> weights,
                                        const ActivationRanges& ranges, const Samples& test) {
    if (test.shape.dims != plan.input.dims)
        throw BadInput(Problem{"data", "the sample shape does not match the model's input"});
    if (test.size() == 0) throw BadInput(Problem{"data", "there are no test samples"});
    QuantizationReport report;
    const std::vector<WeightedLayer> layers = fusedWeights(plan, weights);
    double macs = 1;
    for (const WeightedLayer& layer : layers) {
        report.layers.push_back(
            {layer.shape.name, static_cast<std::int64_t>(layer.weights.size() + layer.biases.size())});
        macs += static_cast<double>(layer.shape.multiplications());
    }
    constexpr double kMaxMacs = 3e10;  // MACs per precision
    report.samples = std::min(test.size(), static_cast<std::int64_t>(std::max(100.0, kMaxMacs / macs)));

    const ForwardFunction reference = forwardFunction(plan, weights, ranges, test, Precision::Float);
    std::vector<ForwardFunction> quantized;
    for (const Precision precision : {Precision::Half, Precision::Int8, Precision::Int4})
        quantized.push_back(forwardFunction(plan, weights, ranges, test, precision));
    std::vector<std::vector<SampleResult>> evaluated(
        1 + quantized.size(), std::vector<SampleResult>(static_cast<std::size_t>(report.samples)));
    const double seconds = 1e-9 * macs * static_cast<double>(report.samples);
    inParallel(evaluated.front().size(), seconds, [&](std::size_t index) {
        const auto sample = static_cast<std::int64_t>(index);
        const LayerOutputs exact = reference(sample);
        evaluated[0][index] = compare(exact, exact);
        for (std::size_t i = 0; i < quantized.size(); ++i)
            evaluated[i + 1][index] = compare(quantized[i](sample), exact);
    });
    for (std::size_t i = 0; i < evaluated.size(); ++i) {
        PrecisionResult& model = report.models.emplace_back(summarize(evaluated[i], test));
        model.precision = static_cast<Precision>(i);
        model.footprint = footprintOf(plan, model.precision);
    }
    return report;
}

json::value toJson(const QuantizationReport& report) {
    json::array layers, models;
    for (const QuantizationReport::Layer& layer : report.layers)
        layers.push_back({{"name", layer.name}, {"parameters", layer.parameters}});
    for (const PrecisionResult& model : report.models)
        models.push_back({{"precision", nameOf(model.precision)},
                          {"flash_bytes", model.footprint.flash},
                          {"ram_bytes", model.footprint.ram},
                          {"multiplications", model.footprint.multiplications},
                          {"accuracy", model.accuracy},
                          {"same_answer", model.agreement},
                          {"layer_errors", json::array(model.errors.begin(), model.errors.end())}});
    return {{"samples", report.samples}, {"layers", std::move(layers)}, {"models", std::move(models)}};
}

std::string textOf(const QuantizationReport& report) {
    std::vector<std::vector<std::string>> lines;
    const auto add = [&](const std::string& name, const auto& cellOf) {
        std::vector<std::string> line{name};
        for (const PrecisionResult& model : report.models) line.push_back(cellOf(model));
        line.emplace_back();
        lines.push_back(std::move(line));
    };
    const auto percent = [](double fraction) { return formatText("{:.2f}%", 100 * fraction); };
    add("",
        [](const auto& model) { return std::string(kHeadings[static_cast<std::size_t>(model.precision)]); });
    add("test accuracy", [&](const auto& model) { return percent(model.accuracy); });
    add("agreement with fp32", [&](const auto& model) { return percent(model.agreement); });
    add("model size (bytes)", [](const auto& model) { return std::to_string(model.footprint.flash); });
    add("RAM (bytes)", [](const auto& model) { return std::to_string(model.footprint.ram); });
    for (std::size_t i = 0; i < report.layers.size(); ++i)
        add("relative error, " + report.layers[i].name,
            [&](const auto& model) { return percent(model.errors[i]); });
    return inColumns(lines, 1) + "Evaluated on " + counted(report.samples, "test sample") +
           ". One inference takes " +
           counted(report.models.front().footprint.multiplications, "multiplication") + ".\n";
}

}  // namespace rondo
