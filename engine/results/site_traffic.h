#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/results/report.h"
#include "engine/results/worker_numbers.h"

namespace rondo {

/// What these links of a run have carried over the uplink of each site. Empty where the ranks are not in the
/// sites: a large model has its own network, and any real worker may train any client.
std::vector<SiteTraffic> trafficOfSites(const RunSpec& spec, std::span<const LinkReport> links);

/// The name of each worker's site, which is empty on the switch. The list is empty if there are no sites.
std::vector<std::string> siteNamesOfWorkers(const RunSpec& spec);

/// The network of all workers that have taken part in a run, by their lasting numbers, as its links are.
/// `siteNames` has an entry for each. `numbers` are those of the workers in `spec`.
RunSpec withLastingNumbers(RunSpec spec, const WorkerNumbers& numbers,
                           std::span<const std::string> siteNames);

}  // namespace rondo
