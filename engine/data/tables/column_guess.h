#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/data/cells/column_names.h"
#include "engine/data/numeric_target.h"
#include "engine/data/schema.h"
#include "engine/data/tables/label_guess.h"
#include "engine/data/tables/table_file.h"

namespace rondo {

// Guesses the type and role of each column, unless a setting decides it. Columns are given by their index in
// the training table.

inline constexpr std::size_t kMaxClasses = 255;
inline constexpr std::size_t kMaxGuessedCategories = 100;  ///< each category is an input of the model
inline constexpr std::size_t kMaxCategories = 1000;        ///< in a column listed in data.categorical

/// What the settings say about the columns.
struct ColumnChoices {
    /// Throws BadInput if a setting names no column, or contradicts another one.
    ColumnChoices(const CsvData& data, const TableFile& file);

    std::optional<std::size_t> label, client, group;
    std::size_t ranges = 0;  ///< the number of quantile bins for a numeric label; 0: each value is a class
    std::vector<bool> ignored, numeric, categorical;
};

/// The type of a column from what the survey of its table found. Sets `type` and `dateOrder` of `column`.
void guessType(ColumnSchema& column, std::size_t index, const Table::Column& surveyed,
               const ColumnChoices& choices, const CsvData& data, bool isLast);

/// Sets the role of each of the schema's columns, and whether the features are an image. Adds a note or a
/// warning for each guess. `cells` and `surveyed` are by column of the schema. Returns the label's rivals.
std::vector<std::size_t> guessRoles(DataSchema& schema, std::span<const TableColumn> cells,
                                    std::span<const Table::Column> surveyed, const ColumnChoices& choices,
                                    const CsvData& data);

/// The side of a square image with this many pixels; 0 if there is none.
std::size_t sideOfImage(std::size_t pixels);

/// True if the texts of a column are names or sentences rather than categories.
bool hasFreeText(std::size_t different, std::size_t rows);

}  // namespace rondo
