#pragma once

#include <array>
#include <memory>
#include <optional>

#include "engine/base/functions.h"
#include "engine/data/dataset.h"

namespace rondo {

/// Reads a saved model's data as its run did, and returns the last result of `read`. A schema from Rondo 0.9
/// on records its decisions, which are followed. For an earlier one, the readings of the earlier releases are
/// tried until one gives the same samples. If none does, the result or the exception is that of today's.
std::shared_ptr<const Dataset> readAsTrained(
    DataSpec data, const std::optional<DataSchema>& schema,
    FunctionRef<std::shared_ptr<const Dataset>(const DataSpec&)> read);

/// Checkpoints and weights of Rondo 0.1 have no schema. This returns `data` with the overrides that reproduce
/// the guesses of that version. Throws BadInput if a table cannot be read.
DataSpec asReleased(DataSpec data);

/// Reads data in files as version 0.1 did, for checkpoints of that version, whose models have as many outputs
/// as it found classes. Labels of images are used as they stand in the file, with at least ten classes; in a
/// text each byte is a symbol. Empty for all other data, which hasn't changed. Throws BadInput like
/// loadDataset().
std::optional<Dataset> readAsFirstEdition(const DataSpec& data, std::uint64_t seed);

/// Rondo 0.2 chose another label in some tables, and read lines of types as rows, and releases up to 0.5 kept
/// full-width spellings apart. This returns `data` with the overrides that reproduce the header, label and
/// column types in a saved model's schema. Other kinds of data are returned unchanged. Throws BadInput if the
/// table cannot be read.
DataSpec withGuessesOf(const DataSchema& schema, DataSpec data);

// The assignments with which data is read as by Rondo 0.6 and 0.7. They also bring back those versions'
// defaults. Neither the form nor the manual offers them.
inline constexpr const char* kEarlierNames = "data.earlier_names=true";
inline constexpr const char* kEarlierReading = "data.earlier_reading=true";
/// Under these, a table's row of totals or a held-out file may count as a client.
inline constexpr std::array kEarlierClients{kEarlierReading, "data.keep_totals=true", kEarlierNames};

/// See CsvData::earlierReading. Kinds of data without that setting never have it.
DataSpec withEarlierReading(DataSpec data, bool on = true);
/// `data` with the switches of `saved`, so that they do not count as a difference between the two.
DataSpec withReadingOf(const DataSpec& saved, const std::optional<DataSchema>& schema, DataSpec data);

}  // namespace rondo
