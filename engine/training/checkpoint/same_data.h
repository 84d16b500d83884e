#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/data/released_guesses.h"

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

/// `data` with the overrides that make today's readers guess as the releases without a schema did.
DataSpec asReleased(DataSpec data);

/// Calls `read` with the settings under which a saved model's data must be read, and returns its last result.
/// A model without a schema needs asReleased(). So does one that was resumed from such a model, which is
/// recognised by its schema matching only that reading. A table whose label was guessed differently is read
/// with the label in the schema.
template <class Read>
auto readAsTrained(DataSpec data, const std::optional<DataSchema>& schema, const Read& read) {
    if (!schema) return read(asReleased(data));
    data = withTarget(std::move(data), schema->targetKind());
    if (schema->image) data = withScalingOf(*schema->image, std::move(data));
    if (schema->poolsPrivateRows()) data = withPooledRows(std::move(data));
    std::optional<decltype(read(data))> present;
    std::optional<BadInput> refusal;
    try {
        present = read(data);
        if (dataChanges(*schema, (*present)->schema).empty()) return *present;
    } catch (const BadInput& bad) {
        refusal = bad;
    }
    const auto readIfSame = [&](const auto& withEarlierGuesses) -> decltype(present) {
        try {
            if (const DataSpec settings = withEarlierGuesses(); settings != data)
                if (auto earlier = read(settings); dataChanges(*schema, earlier->schema).empty())
                    return earlier;
        } catch (const BadInput&) {
            return std::nullopt;  // the caller hears about the present reading instead
        }
        return std::nullopt;
    };
    if (auto earlier = readIfSame([&] { return asReleased(data); })) return *earlier;
    if (auto earlier = readIfSame([&] { return withGuessesOf(*schema, data); })) return *earlier;
    for (const DataSpec& layout : withEarlierLayouts(data))
        if (auto earlier = readIfSame([&] { return layout; })) return *earlier;
    if (refusal) throw BadInput(*refusal);
    return *present;
}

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
