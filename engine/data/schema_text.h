#pragma once

#include <string>

#include "engine/data/schema.h"

namespace rondo {

/// The summary and the notes as one paragraph; empty for generated data.
std::string paragraphOf(const DataSchema& schema);

/// "numeric feature, mean 29.7, std 14.5, 177 missing". The statistics depend on which rows are held out, so
/// only a schema from loadDataset() has those of the run.
std::string columnText(const ColumnSchema& column, bool withStatistics);

}  // namespace rondo
