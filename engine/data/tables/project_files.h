#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/data/folders/folder_layout.h"

// The files that a project keeps beside its clients' tables. All searches return paths, and add a warning
// unless the files are obviously no data.

namespace rondo {

/// The tables in folders such as processed/ or results/, unless there are no others.
std::set<std::string> derivedFilesAmong(const std::vector<DataFile>& files,
                                        std::vector<std::string>& warnings);

/// Text files that are no tables, and tables that have little in common with most of the others. A table that
/// only lacks a few columns is not among them, so that it is refused by name.
std::set<std::string> strayFilesIn(const DataFolder& layout, std::vector<std::string>& warnings);

/// A training table that has the rows of several other tables, which were cut from it. Under differential
/// privacy only its name can show that.
std::set<std::string> unionFileIn(const DataFolder& layout, const LayoutRules& rules,
                                  std::vector<std::string>& warnings);

/// Empty if the file cannot be read.
std::string firstLineOf(const std::string& file);

}  // namespace rondo
