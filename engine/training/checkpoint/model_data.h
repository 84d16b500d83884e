#pragma once

#include <string>

#include "engine/data/dataset.h"
#include "engine/quantization/model_footprint.h"
#include "engine/quantization/raw_inputs.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo {

// What integers need beside the weights of a saved model (engine/quantization). `file`: where it
// was read from, for errors.

/// The data that it was trained with, made or read again. Throws BadInput if the file doesn't name it, if it
/// isn't found, or if it has changed since the training.
Dataset dataOf(const SavedModel& model, const std::string& file);

/// The ranges of its activations: those in the file, else measured on the training data, or on the test data
/// under differential privacy. Throws BadInput.
ActivationRanges rangesOf(const SavedModel& model, const std::string& file);

/// The same for a model that a run has just trained with these samples. Empty if the model has no form in
/// integers or has diverged: its weights are worth saving all the same.
ActivationRanges rangesAfter(const ModelPlan& plan, std::span<const float> weights, const Samples& train);

/// The schema in the file. If it has none, it is recovered by reading the data as its
/// run did, which throws BadInput like dataOf().
DataSchema schemaOf(const SavedModel& model, const std::string& file);

/// The shareable schema of an export and, if `raw`, the preprocessing to fold in. Throws BadInput.
ExportedData exportedDataOf(const SavedModel& model, const std::string& file, bool raw);

/// Compares the data of the model in `file` with the present data. Throws BadInput, naming `setting`, if the
/// same columns or classes are in another order. Returns a warning for any other difference, else nothing.
std::string checkStartingData(const std::string& file, const DataSchema& now, const std::string& setting);

/// The model as a C file (engine/quantization/c_export.h), named after its run. Throws BadInput.
std::string cFileOf(const SavedModel& model, const std::string& file, Precision precision = Precision::Int8,
                    bool raw = false);

/// Empty if the file has none, or cannot be opened.
std::optional<DataSchema> storedSchemaIn(const std::string& file);
/// The run's data, read with the categories of its initial weights, or else of its teacher.
DataSpec dataForModelsOf(const RunSpec& spec);
/// How the images were scaled on which the model in this file was trained; empty if the file does not say.
std::optional<ImageSchema> imageSchemaIn(const std::string& file);

}  // namespace rondo
