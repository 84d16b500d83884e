#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/kind_readers.h"
#include "engine/data/load_watch.h"
#include "engine/model/resolved_run.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// What is known of data in files before all of it is read. A new kind of data in files needs a `quickLook`
// and a `wholeLook` in data_files.cpp.

/// Reads as little as possible: the headers and labels of IDX files and arrays, the names of pictures, the
/// first MB of a table, four of a text. The result is remembered until a file changes. Empty if the data
/// isn't in files, or if these aren't on this computer: it was sent the samples, or shows a recording from
/// elsewhere. Cost: up to 40 ms the first time, then a few file look-ups. Thread: any.
std::optional<FileFacts> factsOfFiles(const DataSpec& data);

/// The same, but exact, since texts and tables are read whole. Empty only if the data isn't in files. Throws
/// BadInput, as reading the data would, if a run couldn't begin with these files.
std::optional<FileFacts> requireFiles(const DataSpec& data);

/// The facts that the settings imply. It reads no file.
DataFacts impliedFacts(const DataSpec& data);
/// The facts from factsOfFiles(), at the same cost, or else impliedFacts().
DataFacts inspectData(const DataSpec& data);
/// Reads the data's files, as inspectData() does. Call it once when settings change, and pass the result on.
ResolvedRun resolveRun(RunSpec spec);

}  // namespace rondo
