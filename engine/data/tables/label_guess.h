#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "engine/data/cells/table.h"
#include "engine/data/schema.h"

namespace rondo {

// Guesses which column of a table is the label. `cells` are by column of the schema, and `candidates` are the
// indices of the columns that have no other role yet.

struct LabelGuess {
    std::size_t label = 0;
    std::vector<std::size_t> rivals =
        {};  ///< the other columns that may be meant; empty if there is no doubt
};

/// Prefers a usual name, then the last or the first column, then the column with the fewest values. Comments
/// at the end of the table are passed over, and so are constants, identifiers and what only repeats the
/// `client` column. Adds a warning to `schema` if another column is plausible too. A quantity is chosen if
/// the settings ask for one, or if it has the name of a usual target, such as a price.
LabelGuess guessLabel(DataSchema& schema, std::span<const TableColumn> cells,
                      std::vector<std::size_t> candidates, std::optional<std::size_t> client,
                      const CsvData& data);

/// The last candidate, unless its values cannot be classes.
std::size_t labelByPosition(std::span<const ColumnSchema> columns, std::span<const TableColumn> cells,
                            std::span<const std::size_t> candidates);

/// How strongly a name suggests the label; 0 if it does not.
int labelHint(const std::string& name);

}  // namespace rondo
