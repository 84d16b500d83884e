#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "engine/data/cells/table.h"
#include "engine/data/schema.h"

namespace rondo {

/// The first of a guessed label's rivals that the other columns predict well, if they do not predict the
/// label at all. `cells` are by column of the schema. Cost: up to 20 ms for the label and for each rival.
std::optional<std::size_t> likelierLabel(const DataSchema& schema, std::span<const TableColumn> cells,
                                         std::size_t label, std::span<const std::size_t> rivals);

}  // namespace rondo
