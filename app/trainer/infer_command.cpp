#include <algorithm>
#include <boost/json/array.hpp>
#include <cmath>
#include <cstdio>
#include <numeric>

#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "engine/base/format_text.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/data/dataset.h"
#include "engine/data/images/picture.h"
#include "engine/data/tables/table_samples.h"
#include "engine/results/metrics.h"
#include "engine/results/regression_scores.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/model_data.h"
#include "engine/training/tensors/inference.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli {

namespace {

using Probabilities = std::vector<float>;

void printDiagnostic(const char* kind, const std::string& text) {
    std::fprintf(stderr, "%s: %s.\n", kind, text.c_str());
}

/// Loads the image, resized to the model's input and scaled to [0, 1].
std::vector<double> imageSample(const InferOptions& options, const SampleShape& input,
                                const ImageSchema& trained) {
    const bool square = !input.isSequence() && input.dims.size() == 3 && input.dims[1] == input.dims[2] &&
                        (input.dims[0] == 1 || input.dims[0] == 3);
    if (!square)
        throw BadInput(Problem{
            options.file, input.isPoint() ? "this model takes tabular data; give it a table, not an image"
                                          : "infer supports only models of square images or tables; use the "
                                            "Predictions tab in the desktop app"});
    PictureFormat format{input.dims[1], input.dims[0] == 3};
    if (trained.white > 255) format.white = trained.white;
    std::vector<std::uint8_t> pixels(static_cast<std::size_t>(format.bytes()));
    readPicture(options.input, format, pixels);
    const Background background = hasLightBorder(pixels.data(), input) ? Background::Light : Background::Dark;
    const bool invert = !options.noInvert && !format.colour && trained.background != Background::Mixed &&
                        background != trained.background;
    if (invert)
        printDiagnostic("note", "The image was inverted, because its background is " +
                                    std::string(nameOf(background)) + " and the model expects a " +
                                    std::string(nameOf(trained.background)) +
                                    " one. Use --no-invert to prevent this");
    std::vector<double> sample;
    sample.reserve(pixels.size());
    for (const std::uint8_t pixel : pixels) sample.push_back((invert ? 255 - pixel : pixel) / 255.0);
    return sample;
}

std::int64_t predictedClass(const Probabilities& probabilities) {
    return std::ranges::max_element(probabilities) - probabilities.begin();
}

boost::json::object predictionJson(const Probabilities& probabilities, const DataSchema& schema) {
    const std::int64_t best = predictedClass(probabilities);
    return {{"class", best},
            {"name", schema.className(best)},
            {"probabilities", boost::json::array(probabilities.begin(), probabilities.end())}};
}

boost::json::array classNamesJson(const DataSchema& schema, std::int64_t classes) {
    boost::json::array names;
    for (std::int64_t label = 0; label < classes; ++label) names.emplace_back(schema.className(label));
    return names;
}

std::string classifyImage(const InferOptions& options, const SavedModel& model) {
    DataSchema schema;
    schema.image = ImageSchema{.background = Background::Dark};
    try {
        schema = schemaOf(model, options.file);
    } catch (const BadInput&) {
        printDiagnostic("warning",
                        options.file +
                            " has no data schema and its training data was not found, so the classes have "
                            "no names and a dark background is assumed");
    }
    const Probabilities probabilities =
        classProbabilities(Replica(model.plan, std::span(model.weights)),
                           imageSample(options, model.plan.input, schema.image.value_or(ImageSchema{})));
    if (options.json)
        return prettyPrint({{"class", predictedClass(probabilities)},
                            {"shares", boost::json::array(probabilities.begin(), probabilities.end())},
                            {"classes", classNamesJson(schema, model.plan.input.classes)},
                            {"predictions", boost::json::array(1, predictionJson(probabilities, schema))}}) +
               "\n";
    std::vector<std::size_t> classes(probabilities.size());
    std::iota(classes.begin(), classes.end(), std::size_t{0});
    std::ranges::stable_sort(classes, std::greater{},
                             [&](std::size_t label) { return probabilities[label]; });
    constexpr std::size_t kMaxLines = 10;
    classes.resize(std::min(classes.size(), kMaxLines));
    std::string lines;
    for (const std::size_t label : classes) {
        lines += formatText("{:4}  {:5.1f}%", label, 100 * static_cast<double>(probabilities[label]));
        if (const std::string name = schema.className(static_cast<std::int64_t>(label));
            name != std::to_string(label))
            lines += "  " + withoutCommands(name);
        lines += '\n';
    }
    return lines;
}

EncodedRows rowsFor(const InferOptions& options, const SavedModel& model, const DataSchema& schema) {
    EncodedRows table = encodeTable(options.input, schema);
    const std::int64_t features = model.plan.input.features();
    if (std::ssize(table.inputs) != table.rows * features)
        throw BadInput(Problem{options.file,
                               "its data schema does not match the model's " + counted(features, "input")});
    for (const std::string& warning : table.warnings) printDiagnostic("warning", warning);
    return table;
}

std::string classifyTable(const InferOptions& options, const SavedModel& model) {
    const DataSchema schema = schemaOf(model, options.file);
    const EncodedRows table = rowsFor(options, model, schema);
    const std::int64_t features = model.plan.input.features();
    const Replica replica(model.plan, std::span(model.weights));
    boost::json::array predictions;
    std::vector<std::vector<std::string>> lines{{"row", "prediction", "probability", ""}};
    std::int64_t labelled = 0, correct = 0;
    for (std::int64_t row = 0; row < table.rows; ++row) {
        const auto first = table.inputs.begin() + row * features;
        const Probabilities probabilities =
            classProbabilities(replica, std::vector<double>(first, first + features));
        const std::int64_t best = predictedClass(probabilities);
        std::string remark;
        if (const auto label =
                table.labels.empty() ? std::nullopt : table.labels[static_cast<std::size_t>(row)]) {
            ++labelled;
            correct += *label == best ? 1 : 0;
            if (*label != best) remark = "true label: " + withoutCommands(schema.className(*label));
        }
        if (options.json)
            predictions.emplace_back(predictionJson(probabilities, schema));
        else
            lines.push_back(
                {std::to_string(row + 1), withoutCommands(schema.className(best)),
                 formatText("{:.1f}%", 100 * static_cast<double>(std::ranges::max(probabilities))), remark});
    }
    const double accuracy =
        static_cast<double>(correct) / static_cast<double>(std::max<std::int64_t>(labelled, 1));
    if (!options.json)
        return inColumns(lines, 2) +
               (labelled == 0 ? ""
                              : formatText("Accuracy: {:.1f}% (", 100 * accuracy) + std::to_string(correct) +
                                    " of " + counted(labelled, "labelled row") + ")\n");
    boost::json::object json{{"classes", classNamesJson(schema, model.plan.input.classes)}};
    if (labelled > 0) json["accuracy"] = accuracy;
    json["predictions"] = std::move(predictions);
    return prettyPrint(json) + "\n";
}

/// An image can have any file name, so an image model treats the input as a table only if it was trained on
/// one.
bool inputIsTable(const InferOptions& options, const SavedModel& model) {
    if (hasPictureName(options.input)) return false;
    return model.plan.input.isPoint() ||
           (model.trained && std::holds_alternative<CsvData>(model.trained->data));
}

std::string predictValues(const InferOptions& options, const SavedModel& model) {
    const DataSchema schema = schemaOf(model, options.file);
    if (!schema.target)
        throw BadInput(Problem{options.file, "its data schema has classes, but the model predicts a number"});
    EncodedRows samples{.rows = 1};
    if (inputIsTable(options, model))
        samples = rowsFor(options, model, schema);
    else
        std::ranges::copy(imageSample(options, model.plan.input, schema.image.value_or(ImageSchema{})),
                          std::back_inserter(samples.inputs));
    const Replica replica(model.plan, std::span(model.weights));
    const std::int64_t features = model.plan.input.features();
    boost::json::array predictions;
    std::vector<std::vector<std::string>> lines{
        {"row", "prediction", samples.targets.empty() ? "" : "true value"}};
    std::vector<double> actual, predicted;
    for (std::int64_t row = 0; row < samples.rows; ++row) {
        const auto first = samples.inputs.begin() + row * features;
        const double value =
            predictedValue(replica, std::vector<double>(first, first + features), *schema.target);
        predictions.push_back(boost::json::object{{"value", value}});
        lines.push_back({std::to_string(row + 1), preciseText(value, MetricUnit::Target), ""});
        const double label = samples.targets.empty() ? NAN : samples.targets[static_cast<std::size_t>(row)];
        if (std::isnan(label)) continue;
        lines.back().back() = preciseText(label, MetricUnit::Target);
        actual.push_back(label);
        predicted.push_back(value);
    }
    boost::json::object json;
    std::string summary;
    if (!actual.empty()) {
        const RegressionScores scores = regressionScores(actual, predicted);
        json = {{"rmse", jsonNumber(scores.rmse)}, {"r2", jsonNumber(scores.r2)}};
        summary = "RMSE: " + preciseText(scores.rmse, MetricUnit::Target) +
                  (std::isnan(scores.r2) ? "" : ", R²: " + preciseText(scores.r2, MetricUnit::R2)) + " (" +
                  counted(actual.size(), "labelled row") + ")\n";
    }
    json["predictions"] = std::move(predictions);
    return options.json ? prettyPrint(json) + "\n" : inColumns(lines, 1) + summary;
}

}  // namespace

int inferCommand(const InferOptions& options) {
    useOneTorchThread();
    const SavedModel model = modelIn(options.file, options.settings);
    if (model.plan.input.isRegression())
        print(predictValues(options, model));
    else
        print(inputIsTable(options, model) ? classifyTable(options, model) : classifyImage(options, model));
    return kDone;
}

}  // namespace rondo::cli
