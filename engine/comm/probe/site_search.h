#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/comm/probe/link_estimate.h"

namespace rondo {

/// The search must leave time for the checks.
enum class SiteRoundPurpose { Search, Check };
/// Measures these flows, and no others. Empty if the probe's time is up.
using PlayRound = FunctionRef<std::optional<ProbeRound>(ProbeRound, SiteRoundPurpose)>;

/// Finds the groups of workers that share a slow uplink. `rounds` are the probe's regular ones, of which the
/// first two are from and to the host, the last machine. Only the `eligible` workers are tried.
///
/// Without a sign of a shared limit, it tries only one worker. Otherwise the host sends to a growing set of
/// suspects whose rates add up. If the next one's rate is taken from some of them instead, it shares an
/// uplink with those. Each group is then checked alone: it must get less than its members have carried
/// separately, and less than the host has sent. Slow workers that could not be tried form one more group,
/// which is not certain.
///
/// A home line is slow only upwards, so the same search also works with every flow reversed. It begins with
/// the direction in which more workers lag, and measures each site in the other one too. The other direction
/// is searched if some of the remaining workers lag in it. Once a site is known, both directions are searched
/// among all workers that have not shown a fast path to the host, because a full host's link hides a lag.
ProbedSites findSites(int machines, std::span<const ProbeRound> rounds, std::span<const int> eligible,
                      PlayRound play);

}  // namespace rondo
