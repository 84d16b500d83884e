#pragma once

#include <string>

#include "engine/data/schema.h"

namespace rondo {

/// The summary and the notes as one paragraph; empty for generated data.
std::string paragraphOf(const DataSchema& schema);

// Reasons for ignoring a column that a user may have meant as a feature.
inline constexpr const char* kFreeText = "free text";
inline constexpr const char* kRareValues = "mostly rare values";
inline constexpr const char* kNamesSubjects = "names the subjects";
/// The columns with these reasons, to be shown beside a score: "remark (free text)". Empty if there are none.
std::string ignoredTextColumns(const DataSchema& schema);

/// "numeric feature, mean 29.7, std 14.5, 177 missing". The statistics depend on which rows are held out, so
/// only a schema from loadDataset() has those of the run.
std::string columnText(const ColumnSchema& column, bool withStatistics);

}  // namespace rondo
