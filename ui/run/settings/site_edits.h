#pragma once

#include <QString>
#include <cstdint>
#include <vector>

#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

// What the Map does to the settings. A site is known by its index, and racks count as sites: each edit turns
// them into sites first.

namespace rondo::ui {

/// False for a class, whose sites are measured, and where the links of sites could have no effect.
bool canHaveSites(const RunSpec& spec);

/// The same network with a site for each rack, and with the servers where they were. Each site has half of
/// the latency between two racks. Other settings come back as they are.
RunSpec withRacksAsSites(RunSpec spec);

/// Machines that go to another place.
struct SiteMove {
    static constexpr int kNewSite = -2;
    std::vector<std::int64_t> workers = {};
    bool server = false;
    int site = kNone;  ///< kNone for the switch
};
RunSpec withMove(RunSpec spec, const SiteMove& move);
/// Its machines return to the switch.
RunSpec withoutSite(RunSpec spec, int site);

/// True if the ring enters each site once, and each site has at least two machines.
bool ringEntersEachSiteOnce(const RunSpec& spec);

}  // namespace rondo::ui
