#pragma once

#include <string>
#include <vector>

#include "engine/data/folders/folder_layout.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/table_file.h"

namespace rondo {

/// The `reason` of the column that joining adds, which a single file therefore lacks.
inline constexpr std::string_view kFromFileNames = "from the file names";

/// How `data.ignore_files` names a file. A list of names cannot hold commas or semicolons.
std::string listedNameOfFile(std::string name);

/// Sorted by path; empty if `folder` is not a folder, or has no table.
std::vector<std::string> clientTablesIn(const std::string& folder);

/// Without files if `folder` is not a folder, or has no table.
DataFolder layoutOfTables(const std::string& folder, const LayoutRules& rules);

/// Joins the training tables, or the test tables for the setting data.test_path, into one. If the folder has
/// clients, the last column names each row's. Columns match by name, and each file may have its own
/// separator, encoding and decimal mark. Throws BadInput.
TableFile openClientTables(const std::string& setting, const std::string& folder, HeaderRow header,
                           LayoutRules rules, const LoadWatch& watch);

/// Ignores the features that would be useless in any one client's file: its row numbers, and that name.
void ignoreColumnsOfFiles(DataSchema& schema, const std::vector<TableColumn>& cells,
                          const ColumnChoices& choices);

}  // namespace rondo
