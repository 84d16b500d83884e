#pragma once

#include <string>
#include <vector>

#include "engine/data/column_guess.h"
#include "engine/data/table_file.h"

// A folder of tables holds the data of several clients: east.csv belongs to the client "east", and so do the
// tables in a subfolder east/.

namespace rondo {

/// The `reason` of the column that joining adds, which a single file therefore lacks.
inline constexpr std::string_view kFromFileNames = "from the file names";

/// Sorted by path; empty if `folder` is not a folder, or has no table.
std::vector<std::string> clientTablesIn(const std::string& folder);

/// Joins the tables into one, whose last column names each row's client. Columns match by name, and each
/// file may have its own separator, encoding and decimal mark. Throws BadInput.
TableFile openClientTables(const std::string& setting, const std::string& folder, HeaderRow header,
                           const LoadWatch& watch);

/// Ignores the features that would be useless in any one file: its row numbers, and its client's name.
void ignoreColumnsOfFiles(DataSchema& schema, const std::vector<TableColumn>& cells,
                          const ColumnChoices& choices);

}  // namespace rondo
