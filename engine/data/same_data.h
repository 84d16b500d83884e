#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/data/dataset.h"

namespace rondo {

// Whether data is still what a saved model was trained on. Each difference is a clause about the present
// data, such as "it has 120 training samples instead of 160".

/// Differences in the columns that the model's inputs stand for: their order, types and categories.
std::vector<std::string> columnChanges(const DataSchema& before, const DataSchema& now);
/// Differences in how values are scaled: standardisation, the white level and the background.
std::vector<std::string> scalingChanges(const DataSchema& before, const DataSchema& now);
/// Differences in the names or the order of the classes.
std::vector<std::string> classChanges(const DataSchema& before, const DataSchema& now);
/// All of the above, the sample counts and the fingerprint. Whatever `before` omits is not compared.
std::vector<std::string> dataChanges(const DataSchema& before, const DataSchema& now);
std::string changesText(const std::vector<std::string>& changes);

/// `data` so that arrays of images are scaled as for a saved model.
DataSpec withScalingOf(const ImageSchema& image, DataSpec data);
/// `data` with a random test set, and with copies kept together or not, unless its settings say otherwise.
DataSpec withRandomTestSet(DataSpec data, bool groupCopies);
/// `data` so that a table keeps the categories of a saved model, unless it already has another model's.
DataSpec withCategoriesOf(const DataSchema& model, DataSpec data);
/// `data` so that reading it follows the decisions in `schema` instead of guessing.
DataSpec asRecorded(DataSpec data, const DataSchema& schema);

/// A pretrained model decides whether its own label is a class or a number. Returns `present` unless that has
/// guessed otherwise.
template <class Data, class Read>
Data withTargetOfModel(Data present, const DataSpec& data, const std::optional<DataSchema>& model,
                       const Read& read) {
    if (!model || model->targetKind() == present->schema.targetKind()) return present;
    try {
        Data other = read(withTarget(data, model->targetKind()));
        const bool isSameLabel =
            other->schema.label == model->label && other->schema.classes == model->classes;
        return isSameLabel && !model->label.empty() ? other : present;
    } catch (const BadInput&) {
        return present;  // the model is fine-tuned for another task
    }
}

}  // namespace rondo
