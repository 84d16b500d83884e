#pragma once

#include "engine/data/schema.h"

namespace rondo {

/// Checkpoints and weights of Rondo 0.1 have no schema, and that version guessed differently what a table's
/// columns mean. This returns `data` with the overrides that reproduce those guesses, so that such a model
/// receives the inputs it was trained on. Throws BadInput if the table cannot be read.
CsvData withReleasedGuesses(CsvData data);

/// Rondo 0.2 chose another label in some tables, and read lines of types as rows, and releases up to 0.5 kept
/// full-width spellings apart. This returns `data` with the overrides that reproduce the header, label and
/// column types in a saved model's schema. Other kinds of data are returned unchanged. Throws BadInput if the
/// table cannot be read.
DataSpec withGuessesOf(const DataSchema& schema, DataSpec data);

/// Earlier releases shuffled the private rows of all clients together. This returns `data` so that it is read
/// that way.
DataSpec withPooledRows(DataSpec data);

/// Earlier releases took some held-out files for clients, more rows of totals for samples, some titles for
/// headers, some wrapping folders for classes, and derived tables for clients. This returns `data` once with
/// each of these readings.
std::vector<DataSpec> withEarlierLayouts(DataSpec data);

/// See CsvData::earlierReading. Kinds of data without that setting never have it.
bool usesEarlierReading(const DataSpec& data);
DataSpec withEarlierReading(DataSpec data, bool on = true);

/// Earlier releases rescaled all arrays of images. This returns `data` so that it is scaled as for the saved
/// model.
DataSpec withScalingOf(const ImageSchema& image, DataSpec data);

}  // namespace rondo
