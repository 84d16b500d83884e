#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/dataset.h"

namespace rondo {

/// What is understood of data in files, for people to check before a run.
struct DataOverview {
    /// As a run would find it, but without the fingerprint and the statistics that depend on the seed.
    DataSchema schema;
    std::vector<std::vector<std::string>> rows;  ///< its first ones as they are written, a text each column
    Samples pictures;                            ///< some, if the samples are pictures
    bool whole = true;                           ///< else only the beginning of a file was looked at
    // What a table suggests for the user's choices.
    std::optional<std::size_t> likelyClient = {};  ///< a column; empty if the table has clients already
    bool suggestsLatest = false;                   ///< a random test set would leak
    bool hasTestFiles = false;
};

/// Looks at the first `most` bytes of each file. If that is all, numbers are exact and all problems are
/// found. Empty if the data isn't in files. Throws BadInput as a run would, and DataCancelled. Cost: for the
/// first 4 MB a tenth of a second, for all as long as loading takes; of pictures only a few are read. Thread:
/// any.
std::optional<DataOverview> overviewOf(const DataSpec& data, std::size_t most, const LoadWatch& watch = {});

/// The same for a table.
DataOverview tableOverview(const CsvData& data, std::size_t most, const LoadWatch& watch);

/// The first samples of NumPy's arrays, and how many there are.
struct ArrayBeginning {
    Samples samples;
    std::vector<std::string> classes;
    std::int64_t train = 0, test = 0;  ///< test: 0 if there are no arrays for it
    bool whole = true;
    std::string note;  ///< how unusual values are read; else empty
    std::vector<std::string> notesOnFiles = {}, warningsOnFiles = {};
    std::optional<TargetSchema> target = {};
};
ArrayBeginning beginningOfArrays(const NpyData& data, std::size_t samples, std::size_t most,
                                 const LoadWatch& watch);

}  // namespace rondo
