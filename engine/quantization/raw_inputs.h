#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/schema.h"

namespace rondo {

/// The preprocessing that an export with `--inputs raw` performs itself. A raw sample is a list of floats:
///
/// - A table has one for each feature column: a number as it is, a date as days since 1970, NaN for a missing
///   value, and a category as its index in the schema (any other value means an unknown category).
/// - An image has its pixels from the black to the white level. They are not rounded to 256 levels.
struct RawInputs {
    /// One model input, computed from the raw value x: (x − shift) / scale, or x == category if that is set.
    struct Input {
        std::int64_t column = 0;  ///< index of x in the raw sample
        std::optional<std::int64_t> category;
        float fill = 0;  ///< replaces x if x is NaN
        float shift = 0, scale = 1;
    };
    std::vector<std::int64_t> dims;    ///< the shape of a raw sample
    std::vector<Input> inputs;         ///< empty if the samples are images or need no preprocessing
    std::optional<ImageSchema> image;  ///< set if the samples are images
};

/// What an exported model says about its data, and which inputs it takes.
struct ExportedData {
    std::optional<DataSchema> schema = {};  ///< only its shareable part
    std::optional<RawInputs> raw = {};      ///< if empty, the export takes preprocessed inputs
    std::string origin = {};                ///< identifies the architecture and the training data

    /// A sentence on what the model takes.
    std::string inputFormat() const;
    /// The entries "rondo_schema", "rondo_origin", "inputs" and "input_format".
    std::vector<std::pair<std::string, std::string>> metadata() const;
};

/// Throws BadInput for sequences, and if the schema does not describe inputs of this shape.
RawInputs rawInputsOf(const DataSchema& schema, const SampleShape& shape);

}  // namespace rondo
