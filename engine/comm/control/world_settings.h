#pragma once

#include <optional>
#include <vector>

#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// True if workers can leave and join while such a run trains.
inline bool workersCanChange(const RunSpec& spec) {
    return ranksAreProcesses(spec) && traitsOf(spec).trains && !traitsOf(spec).outside;
}

/// The new rank of each rank in the next world, servers after workers. None: it has no rank there.
using NextPlaces = std::vector<std::optional<Rank>>;

/// The settings of the next world, with `workers` workers. Settings of single machines (cluster, edges of
/// gossip, faults) move with the machine, and are dropped with it. A planned fault that has struck before
/// step `first` or second `now` doesn't strike again; one that lasts (slowness, links) continues for the rest
/// of its time.
RunSpec settingsOfNextWorld(const RunSpec& before, const NextPlaces& places, std::int64_t workers, Step first,
                            double now);

}  // namespace rondo
