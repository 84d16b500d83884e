#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "engine/data/schema.h"
#include "engine/data/table.h"

namespace rondo {

// Guesses which column of a table is the label. `cells` are by column of the schema, and `candidates` are the
// indices of the columns that have no other role yet.

inline constexpr std::size_t kFewClasses = 10;  ///< more different numbers are probably a quantity

/// A column whose values could be classes, or a number to predict.
struct LabelOption {
    std::size_t column = 0;
    std::size_t classes = 0;  ///< 0 for a number
};

struct LabelGuess {
    std::size_t column = 0;
    /// What a user may choose from, including `column`. Empty if the label has a usual name.
    std::vector<LabelOption> options = {};
};

/// Prefers a usual name, then the last or the first column, then the column with the fewest values. Comments
/// at the end of the table are passed over. Adds a warning to `schema` if another column is plausible too.
/// A quantity is chosen if `target` asks for one, or if it has the name of a usual target, such as a final
/// price.
LabelGuess guessLabel(DataSchema& schema, std::span<const TableColumn> cells,
                      std::span<const std::size_t> candidates, TargetKind target);

/// The last candidate, unless its values cannot be classes. This was the whole guess of Rondo 0.1.
std::size_t labelByPosition(std::span<const ColumnSchema> columns, std::span<const TableColumn> cells,
                            std::span<const std::size_t> candidates);

/// How strongly a name suggests the label; 0 if it does not.
int labelHint(const std::string& name);

}  // namespace rondo
