#pragma once

#include <span>
#include <vector>

#include "engine/results/report.h"

namespace rondo {

/// What these links of a run have carried over the uplink of each site. Empty where the ranks are not in the
/// sites: a large model has its own network, and any real worker may train any client.
std::vector<SiteTraffic> trafficOfSites(const RunSpec& spec, std::span<const LinkReport> links);

}  // namespace rondo
