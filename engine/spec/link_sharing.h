#pragma once

#include "engine/spec/run_spec.h"

// `cluster.link.sharing: auto`. Reading settings and ResolvedRun resolve it, so other code only looks at
// LinkSpec::sharing.

namespace rondo {

/// True if overrides put some workers on a second switch. The size of the racks then only groups the workers
/// of a hierarchical collective.
bool hasSecondSwitch(const ClusterSpec& cluster);
/// True if there are racks or a second switch.
bool hasUplinks(const ClusterSpec& cluster);
/// True if there is a shared medium, a second switch or a relay, which fifo cannot describe.
bool needsFairSharing(const ClusterSpec& cluster);

/// True if a worker's link differs from the others, from the start or through a fault.
bool workerLinksDiffer(const RunSpec& spec);

/// True if fair sharing works for this run, and its links are those of its workers.
bool canShareFairly(const RunSpec& spec);

/// True if the transfers of different ranks compete for an uplink, a shared medium or a relay.
bool sharesLinksBetweenRanks(const RunSpec& spec);
/// Why traffic shaping cannot share the links of this run fairly; empty if it can, or if it is off.
std::string_view whyShapingCannotShare(const RunSpec& spec);

/// Sets LinkSpec::sharing if the settings say auto.
void resolveSharing(RunSpec& spec);

/// The settings as workers get them. Released workers know neither auto, slow motion, sites nor the
/// names of machines. Processes of this computer keep what their shaping and pacing need.
RunSpec settingsForWorkers(RunSpec spec);

}  // namespace rondo
