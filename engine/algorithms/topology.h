#pragma once

#include <string>
#include <vector>

#include "engine/comm/collectives/collective_cost.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// How the ranks of a run are connected, for display.
struct RunTopology {
    std::string description;               ///< a caption: "Ring all-reduce, 4 workers"
    std::vector<DirectedLink> links = {};  ///< sorted, without duplicates
    bool operator==(const RunTopology&) const = default;
};

/// The topology of a training or serving run. It has no links if there are more than `maxLinks`, or if they
/// are only chosen during the run. Reads no files.
RunTopology topologyOf(const RunSpec& spec, std::size_t maxLinks = 0);

}  // namespace rondo
