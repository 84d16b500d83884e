#include "engine/quantization/raw_inputs.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>

#include "engine/base/plain_number.h"

namespace rondo {

std::string ExportedData::inputFormat() const {
    if (raw && raw->image)
        return "Pixels range from " + plainNumber(raw->image->black) + " (black) to " +
               plainNumber(raw->image->white) + " (white).";
    if (raw)
        return "One float for each feature column, in order: a number as it is, a date as days since 1970, "
               "NaN "
               "for a missing number, and a category as its index (-1 if it is unknown).";
    if (schema && schema->image) return schema->image->inputsText() + ".";
    if (!schema || schema->columns.empty()) return "Each sample is preprocessed as in training.";
    return std::string(
               "The feature columns in order. Categories are one-hot encoded, a missing number "
               "is replaced by the mean, and numbers are ") +
           (schema->standardised ? "standardised: (value - mean) / std." : "not scaled.");
}

std::vector<std::pair<std::string, std::string>> ExportedData::metadata() const {
    if (!schema) return {};
    return {{"rondo_schema", boost::json::serialize(toJson(*schema))},
            {"rondo_origin", origin},
            {"inputs", raw ? "raw" : "preprocessed"},
            {"input_format", inputFormat()}};
}

RawInputs rawInputsOf(const DataSchema& schema, const SampleShape& shape) {
    const auto refuse = [](const std::string& why) {
        throw BadInput(Problem{"--inputs raw", why + "; export it with --inputs preprocessed"});
    };
    if (shape.isSequence()) refuse("this model takes tokens, which have no raw form");
    RawInputs raw{.dims = shape.dims, .inputs = {}, .image = {}};
    if (!shape.isPoint()) {
        raw.image = schema.image.value_or(ImageSchema{});
        return raw;
    }
    if (schema.columns.empty()) return raw;
    std::int64_t index = 0;
    for (const ColumnSchema& column : schema.columns) {
        if (column.role != ColumnRole::Feature) continue;
        RawInputs::Input input{.column = index++, .category = {}, .fill = static_cast<float>(column.mean)};
        if (column.type == ColumnType::Category) {
            const auto missing = std::ranges::find(column.categories, std::string());
            input.fill = missing == column.categories.end()
                             ? -1
                             : static_cast<float>(missing - column.categories.begin());
            for (std::int64_t category = 0; category < column.inputs(); ++category) {
                input.category = category;
                raw.inputs.push_back(input);
            }
            continue;
        }
        if (schema.standardised) {
            input.shift = input.fill;
            input.scale = static_cast<float>(column.std);
        }
        if (!std::isfinite(input.fill) || !std::isnormal(input.scale))
            refuse("the values of " + column.title() + " are outside the range of 32-bit floats");
        raw.inputs.push_back(input);
    }
    if (std::ssize(raw.inputs) != shape.features())
        refuse("the schema describes " + std::to_string(raw.inputs.size()) + " inputs, but the model has " +
               std::to_string(shape.features()));
    raw.dims = {index};
    return raw;
}

}  // namespace rondo
