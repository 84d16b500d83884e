#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "engine/data/cells/table.h"
#include "engine/data/schema.h"

namespace rondo {

/// True if a numeric column numbers the rows, or each client's rows, even with gaps. A model would learn from
/// it the order in which they were written. `cells` are by column of the schema.
bool isCounter(const DataSchema& schema, std::span<const TableColumn> cells, std::size_t column,
               std::optional<std::size_t> client);

}  // namespace rondo
