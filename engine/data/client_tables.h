#pragma once

#include <string>
#include <vector>

#include "engine/data/client_files.h"
#include "engine/data/column_guess.h"
#include "engine/data/table_file.h"

namespace rondo {

/// The `reason` of the column that joining adds, which a single file therefore lacks.
inline constexpr std::string_view kFromFileNames = "from the file names";

/// Sorted by path; empty if `folder` is not a folder, or has no table.
std::vector<std::string> clientTablesIn(const std::string& folder);

/// `data` with its folder as the test path too, if the clients' test tables are in that folder.
CsvData withClientTests(CsvData data);
/// See noteOnUnusedFiles().
std::string noteOnUnusedTables(const std::string& folder);

/// Joins the training tables, or the test tables for the setting data.test_path, into one, whose last column
/// names each row's client. Columns match by name, and each file may have its own separator, encoding and
/// decimal mark. Throws BadInput.
TableFile openClientTables(const std::string& setting, const std::string& folder, HeaderRow header,
                           const LoadWatch& watch);

/// Ignores the features that would be useless in any one file: its row numbers, and its client's name.
void ignoreColumnsOfFiles(DataSchema& schema, const std::vector<TableColumn>& cells,
                          const ColumnChoices& choices);

}  // namespace rondo
