#pragma once

#include "engine/spec/run_spec.h"

// Which links the transfers of a run compete for.

namespace rondo {

/// True if there are racks with uplinks. Beside sites, racks only group the workers of a hierarchical
/// all-reduce.
bool hasUplinks(const ClusterSpec& cluster);
/// True if there is a shared medium or a relay, which fifo cannot describe.
bool needsFairSharing(const ClusterSpec& cluster);
/// False with fifo, and if messages have a fixed delay and so use no bandwidth.
bool sharesFairly(const ClusterSpec& cluster);
/// True if the server has both a bandwidth and a latency of its own, as the host of a simulated class has.
bool describesClass(const ClusterSpec& cluster);

/// True if the transfers of different ranks compete for an uplink, a shared medium or a relay.
bool sharesLinksBetweenRanks(const RunSpec& spec);
/// Why traffic shaping cannot share the links of this run fairly; empty if it can, or if it is off.
std::string_view whyShapingCannotShare(const RunSpec& spec);

/// The run's cluster, but with fifo if its links are real or modelled in another way, as in serving. Sites,
/// a medium and relays then have no effect.
ClusterSpec linksInEffect(const RunSpec& spec);

/// The settings as workers get them. They have the slow motion in effect, and no names of machines.
/// Processes of this computer keep what their shaping and pacing need.
RunSpec settingsForWorkers(RunSpec spec);

}  // namespace rondo
