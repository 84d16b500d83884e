#include "engine/exports/exported_shards.h"

#include "engine/data/data_files.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

std::optional<ShardNames> shardNamesOf(const RunStarted& started) {
    const auto spec = parseRunSpec(started.spec);
    return spec && traitsOf(*spec).sharding ? ShardNames::of(resolveRun(*spec)) : std::nullopt;
}

}  // namespace rondo
