#include "engine/exports/exported_shards.h"

#include "engine/settings/run_spec_json.h"

namespace rondo {

std::optional<ShardNames> shardNamesOf(const RunStarted& started) {
    const auto spec = parseStoredSpec(started.spec);
    return spec && traitsOf(*spec).sharding ? ShardNames::of(resolveStoredRun(*spec)) : std::nullopt;
}

}  // namespace rondo
