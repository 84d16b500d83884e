#pragma once

#include "engine/data/schema.h"
#include "engine/data/tables/table_file.h"

// Recording in a schema what was decided about a table, and following such a record.

namespace rondo {

/// `test` is null if the table has no test files. It has the same path as `train` if both are in one folder.
void recordFiles(DataSchema& schema, const TableFile& train, const TableFile* test);

/// Gives the columns their recorded types and date orders. Throws BadInput if the table has other columns.
void takeRecordedTypes(DataSchema& schema, const DataSchema& recorded, const TableFile& file);
/// Gives them their recorded roles. Throws BadInput if the settings contradict these.
void takeRecordedRoles(DataSchema& schema, const DataSchema& recorded, const TableFile& file);

}  // namespace rondo
