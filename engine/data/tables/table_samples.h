#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/schema.h"

namespace rondo {

/// The rows of a table as the inputs of a trained model.
struct EncodedRows {
    std::int64_t rows = 0;
    std::vector<float> inputs;  ///< row by row, exactly as the model received them in training
    /// The true class of each row if the table has the label column, otherwise empty. A row has none if its
    /// label is missing or is not one of the model's classes.
    std::vector<std::optional<std::uint8_t>> labels;
    std::vector<std::string> warnings;  ///< unknown categories, filled cells, columns matched by position
    std::string unknownLabel;           ///< the first label that is not one of the classes
    /// Replaces `labels` in regression, with NaN where the label is missing.
    std::vector<double> targets = {};
};

/// Reads a table for inference, with the schema of the training data. Columns are matched by name, or by
/// position if either side has no names; other columns are skipped. Every row is kept, and missing values are
/// filled as in training. Throws BadInput, naming the file, line and column, if a feature column is absent or
/// a numeric cell holds text.
EncodedRows encodeTable(const std::string& file, const DataSchema& schema);

}  // namespace rondo
