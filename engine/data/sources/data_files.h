#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/load_watch.h"
#include "engine/model/resolved_run.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// What is known of data in files before all of it is read. A new kind of data in files needs a `quickLook`
// and a `wholeLook` in data_files.cpp.

struct FileFacts {
    SampleShape shape;
    std::int64_t train = 0;    ///< training samples
    std::int64_t clients = 0;  ///< different values in a table's client column; 0 if it has none
    std::vector<std::string> clientNames = {}, classNames = {};  ///< empty without such clients
};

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

// For one kind of data each. Results aren't remembered. They throw BadInput.
FileFacts idxFacts(const IdxData& data);
/// The character of each symbol (Dataset::alphabet) in the first `most` bytes of a text.
std::u32string alphabetOf(const TextData& data, std::size_t most);
/// What the first `most` bytes of a table say. For a longer file, `train` is an estimate.
FileFacts csvFacts(const CsvData& data, std::size_t most, const LoadWatch& watch = {});
/// Samples of people's own, of which some have yet to be held back if there are none for the test.
struct OwnSamples {
    FileFacts all;  ///< without the samples for the test
    bool hasTest = false;
    /// Files and folders that were looked into, first the one at the path.
    std::vector<std::string> files;
};
OwnSamples lookAt(const ImagesData& data);
/// Reads about `most` bytes of arrays in which flat numbers may be pictures.
OwnSamples lookAt(const NpyData& data, std::size_t most);

/// True if the beginning of the arrays looks like (samples, time, sensors).
bool holdsTimeSeries(const NpyData& data);

}  // namespace rondo
