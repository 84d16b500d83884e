#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/data/kind_readers.h"

namespace rondo {

/// Looks at the first `most` bytes of each file. If that is all, numbers are exact and all problems are
/// found. Empty if the data isn't in files. Throws BadInput as a run would, and DataCancelled. Cost: for the
/// first 4 MB a tenth of a second, for all as long as loading takes; of pictures only a few are read. Thread:
/// any.
std::optional<DataOverview> overviewOf(const DataSpec& data, std::size_t most, const LoadWatch& watch = {});

}  // namespace rondo
