#include "engine/training/checkpoint/model_data.h"

#include <algorithm>
#include <filesystem>
#include <memory>

#include "engine/base/platform/cores.h"
#include "engine/base/shape_words.h"
#include "engine/data/same_data.h"
#include "engine/quantization/c_export.h"
#include "engine/stored/earlier_readings.h"
#include "engine/training/checkpoint/export_origin.h"

namespace rondo {

Dataset dataOf(const SavedModel& model, const std::string& file) {
    if (!model.trained)
        throw BadInput(Problem{
            file, "does not record its training data; pass the run's settings with --settings RUN.json"});
    const std::optional<DataSchema>& schema = model.trained->schema;
    Dataset data;
    try {
        const auto read = [&](const DataSpec& spec) -> std::shared_ptr<const Dataset> {
            return std::make_shared<Dataset>(
                loadDataset(spec, static_cast<std::uint64_t>(model.trained->seed), platform::usableCores()));
        };
        DataSpec spec = model.trained->data;
        if (schema)
            spec = asDescribed(spec, *schema);
        else
            setUse(spec, {});  // without a schema, there was no client column and no private data
        data = std::move(*std::const_pointer_cast<Dataset>(readAsTrained(spec, schema, read)));
    } catch (const BadInput& bad) {
        if (!isFromFiles(model.trained->data)) throw;
        throw BadInput(
            Problem{file, std::string("its training data can't be read. ") + bad.what() +
                              "; put it next to the model or in the current folder, or pass --data PATH"});
    }
    if (const auto changes = dataChanges(schema.value_or(data.schema), data.schema);
        isFromFiles(model.trained->data) && !changes.empty())
        throw BadInput(Problem{file, "the data has changed since training: " + changesText(changes) +
                                         ". Use --data PATH to name the original data"});
    if (data.train.shape.dims != model.plan.input.dims ||
        data.train.shape.classes != model.plan.input.classes)
        throw BadInput(Problem{file, "the model has input shape " + shapeWords(model.plan.input.dims) +
                                         " and " + std::to_string(model.plan.input.classes) +
                                         " classes, but its data (" +
                                         std::string(nameOf(model.trained->data)) + ") has " +
                                         shapeWords(data.train.shape.dims) + " and " +
                                         std::to_string(data.train.shape.classes)});
    return data;
}

ActivationRanges rangesOf(const SavedModel& model, const std::string& file) {
    if (const auto fused = fuseLayers(model.plan); !fused) throw BadInput(fused.problems());
    if (model.trained && !model.trained->ranges.empty()) return model.trained->ranges;
    const Dataset data = dataOf(model, file);
    const bool privateRun =
        model.trained->privateRun || (model.trained->schema && model.trained->schema->fromTestRows);
    return calibrateRanges(model.plan, model.weights, privateRun ? data.test : data.train);
}

DataSchema schemaOf(const SavedModel& model, const std::string& file) {
    if (model.trained && model.trained->schema) return *model.trained->schema;
    return dataOf(model, file).schema;
}

ExportedData exportedDataOf(const SavedModel& model, const std::string& file, bool raw) {
    const bool saved = model.trained && model.trained->schema;
    if (!saved && !raw) return {};
    if (!saved && model.trained && model.trained->privateRun && isFromFiles(model.trained->data))
        throw BadInput(Problem{"--inputs raw",
                               file + " has no schema, and its preprocessing used the private "
                                      "training rows; train the model again, or use --inputs preprocessed"});
    ExportedData exported;
    try {
        exported.schema = schemaOf(model, file).shareable();
    } catch (const BadInput& bad) {
        throw BadInput(Problem{"--inputs raw",
                               std::string(bad.what()) + ". Without the data, use --inputs preprocessed"});
    }
    exported.origin = ExportOrigin::of(model.spec, *model.trained, *exported.schema).text();
    if (raw) exported.raw = rawInputsOf(*exported.schema, model.plan.input);
    return exported;
}

std::string checkStartingData(const std::string& file, const DataSchema& now, const std::string& setting) {
    const Result<TensorFile> opened = TensorFile::open(file);
    if (!opened) return {};  // reading the weights reports this
    if (now.target && opened->metadata().contains("rondo_final_sigmoid"))
        throw BadInput(
            Problem{setting,
                    "the converted module ends with a sigmoid, but this run predicts a number (regression), "
                    "which needs a linear output. Remove the sigmoid, and convert the module again"});
    const std::optional<DataSchema> before = schemaIn(*opened, file);
    if (!before)
        return now.columns.empty() ? ""
                                   : file + " (" + setting +
                                         ") has no data schema, so Rondo cannot check that it was trained on "
                                         "the same columns and classes.";
    const auto featureNames = [](const DataSchema& schema) {
        std::vector<std::string> names;
        for (const ColumnSchema& column : schema.columns)
            if (column.role == ColumnRole::Feature) names.push_back(column.name);
        return names;
    };
    const auto reordered = [](std::vector<std::string> a, std::vector<std::string> b) {
        if (a == b) return false;
        std::ranges::sort(a);
        std::ranges::sort(b);
        return a == b;
    };
    std::vector<std::string> changes;
    for (const auto compare : {columnChanges, classChanges, scalingChanges})
        for (std::string& change : compare(*before, now)) changes.push_back(std::move(change));
    if (changes.empty()) return {};
    const std::string text =
        "data differs from the data that " + file + " was trained on: " + changesText(changes);
    if (reordered(featureNames(*before), featureNames(now)) || reordered(before->classes, now.classes))
        throw BadInput(Problem{setting, "this run's " + text + ". Put them in the model's order"});
    return "This run's " + text + " (" + setting + ").";
}

ActivationRanges rangesAfter(const ModelPlan& plan, std::span<const float> weights, const Samples& train) {
    if (!fuseLayers(plan)) return {};
    try {
        return calibrateRanges(plan, weights, train);
    } catch (const BadInput&) {
        return {};
    }
}

std::string cFileOf(const SavedModel& model, const std::string& file, Precision precision, bool raw) {
    const QuantizedModel integers(model.plan, model.weights, rangesOf(model, file), precision);
    const std::string name = model.trained && !model.trained->run.empty()
                                 ? model.trained->run
                                 : std::filesystem::path(file).stem().string();
    return cFileOf(integers, footprintOf(model.plan, precision), name, exportedDataOf(model, file, raw));
}

std::optional<DataSchema> storedSchemaIn(const std::string& file) {
    const Result<TensorFile> opened = TensorFile::open(file);
    return opened ? schemaIn(*opened, file) : std::nullopt;
}

DataSpec dataForModelsOf(const RunSpec& spec) {
    DataSpec data = spec.data;
    for (const std::string& file : {spec.weights.startFrom, spec.distill.from})
        if (const auto schema = storedSchemaIn(file)) data = withCategoriesOf(*schema, std::move(data));
    return data;
}

std::optional<ImageSchema> imageSchemaIn(const std::string& file) {
    return storedSchemaIn(file).value_or(DataSchema{}).image;
}

}  // namespace rondo
