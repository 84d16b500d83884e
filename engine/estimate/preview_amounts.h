#pragma once

#include <cstdint>
#include <vector>

#include "engine/model/resolved_run.h"

namespace rondo {

/// True if only the data can tell how many samples each worker or client has.
bool hasUnknownShards(const RunSpec& spec);

/// The samples of each client of such a federated run, if its data is generated or a table, and small enough
/// to make at once. Otherwise empty. The latest data is kept, so only its split is repeated. Thread: any.
std::vector<std::int64_t> previewAmounts(const ResolvedRun& run);

}  // namespace rondo
