#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "engine/data/held_back.h"
#include "engine/data/tables/table_rows.h"

// A feature's categories are stored with the model, so a value that describes few people must not be one.

namespace rondo {

inline constexpr std::size_t kMinRowsOfCategory = 10;

/// What decides which values of a table's features stay categories.
struct CategoryEvidence {
    const TableRows& table;               ///< bound to the schema, which still has every value
    const SampleNumbers& counted;         ///< the training rows, or under differential privacy the test rows
    const std::vector<bool>& listed;      ///< by column: the settings give its type, so it stays whole
    std::optional<std::size_t> subjects;  ///< the column that tells the subjects apart
    const DataSchema* model;              ///< of a saved model, whose decisions hold; may be null
};

/// Removes the rare categories, which then share the encoding of all zeros. Ignores the columns that have
/// mostly such values, or that name the subjects, and adds a note for each decision.
void dropRareValues(DataSchema& schema, const CategoryEvidence& evidence);

}  // namespace rondo
