#pragma once

#include <optional>

#include "engine/algorithms/shard_names.h"
#include "engine/events/event.h"

namespace rondo {

/// Empty unless the recording is of a ZeRO run. Thread: any; it may read the start of the run's data files.
std::optional<ShardNames> shardNamesOf(const RunStarted& started);

}  // namespace rondo
