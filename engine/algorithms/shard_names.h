#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/algorithms/shard_label.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// "all-gather", "reduce-scatter" or "all-reduce"; empty for Compute.
std::string_view shardWorkName(ShardWork work);

/// Names the `bucket` of the spans and messages of a ZeRO run, which must not be negative.
class ShardNames {
  public:
    /// Empty unless the run's buckets are ShardLabels.
    static std::optional<ShardNames> of(const ResolvedRun& run);

    /// "fc2", or "layer 2" if the model is unknown because its data files are missing.
    std::string layer(std::int32_t bucket) const;
    /// "all-gather fc2" for a collective, and "fc2" for a computation.
    std::string name(std::int32_t bucket) const;

  private:
    std::vector<std::string> layers_;
};

}  // namespace rondo
