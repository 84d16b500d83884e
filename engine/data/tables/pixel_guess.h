#pragma once

#include <cstddef>
#include <span>

#include "engine/data/cells/table.h"
#include "engine/data/schema.h"

namespace rondo {

inline constexpr std::size_t kMinGuessedSide = 8;

/// Decides whether the feature columns of a table are the pixels of a square image, as in the CSV versions of
/// MNIST. If so, their type becomes Pixel and `schema.image` is set. Throws BadInput if data.read_as asks for
/// an image that the columns cannot form.
void guessImage(DataSchema& schema, std::span<const TableColumn> cells, const CsvData& data);

}  // namespace rondo
