#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/dataset.h"

// What each kind of data in files provides besides its `load` function.

namespace rondo {

struct FileFacts {
    SampleShape shape;
    std::int64_t train = 0;    ///< training samples
    std::int64_t clients = 0;  ///< different values in a table's client column; 0 if it has none
    std::vector<std::string> clientNames = {}, classNames = {};  ///< empty without such clients
    bool holdsOutTest = false;
};

/// What is understood of data in files, for people to check before a run.
struct DataOverview {
    /// As a run would find it, but without the fingerprint and the statistics that depend on the seed.
    DataSchema schema;
    std::vector<std::vector<std::string>> rows;  ///< its first ones as they are written, a text each column
    Samples pictures;                            ///< some, if the samples are pictures
    bool whole = true;                           ///< else only the beginning of a file was looked at
    // What a table suggests for the user's choices.
    std::optional<std::size_t> likelyClient = {};  ///< a column; empty if the table has clients already
    /// A column that can be predicted, whereas the guessed label cannot. A run refuses such a guess.
    std::optional<std::size_t> likelierLabel = {};
    std::string testSetText = {};  ///< which rows are the test set, and why; without a full stop
    bool hasCopies = false;
};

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

/// Looks at the first `most` bytes of each file.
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

// A machine's own files, read with the host's schema. The labels still refer to the classes in the result's
// own schema.
Dataset readPrivateArrays(const std::string& path, const DataSchema& host, const SampleShape& shape);
Dataset readPrivateImages(const std::string& path, const DataSchema& host, const SampleShape& shape);

}  // namespace rondo
