#pragma once

#include "engine/spec/run_spec.h"

// `cluster.link.sharing: auto`. Reading settings and ResolvedRun resolve it, so other code only looks at
// LinkSpec::sharing.

namespace rondo {

/// True if there are racks with uplinks. Beside sites, racks only group the workers of a hierarchical
/// all-reduce.
bool hasUplinks(const ClusterSpec& cluster);
/// True if there is a shared medium or a relay, which fifo cannot describe.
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

/// The settings as workers get them. They have the link sharing and slow motion in effect, and no
/// names of machines. Processes of this computer keep what their shaping and pacing need.
RunSpec settingsForWorkers(RunSpec spec);

}  // namespace rondo
