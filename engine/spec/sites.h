#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

// Where the machines of a cluster are, and what they are called. A site is known by its index in
// `cluster.sites`, and kNone stands for the common switch.

namespace rondo {

/// The site of each of the first `workers` workers.
std::vector<int> sitesOfWorkers(const ClusterSpec& cluster, std::int64_t workers);
int siteOfServers(const ClusterSpec& cluster);

/// Why the sites' links do not limit this run, as the end of "They have no effect …"; empty if they do.
std::string whySitesHaveNoEffect(const RunSpec& spec);
/// True if there are sites, and their links limit the run.
bool sitesHaveEffect(const RunSpec& spec);

/// The workers site by site, in the order of each site's lowest number. Those on the switch count as a site.
std::vector<Rank> workersBySite(const ClusterSpec& cluster, std::int64_t workers);

/// True if there are sites, and no racks that group a hierarchical all-reduce instead.
bool sitesGroupWorkers(const ClusterSpec& cluster);
/// The groups that sites give a hierarchical all-reduce. The workers on the switch form one more group.
struct SiteGroups {
    int size = 0;             ///< 0 unless all groups have equally many workers
    std::string whyNot = {};  ///< then "Berlin has 3 workers, but Home has 1"
};
SiteGroups groupsOfSites(const ClusterSpec& cluster, std::int64_t workers);

/// The same run for machines or a network that replace the sites' links. Where a hierarchical all-reduce
/// needs the sites, racks stand in for them, or they remain if their workers are not consecutive.
RunSpec withoutSiteLinks(RunSpec spec);

/// Moves each member of a site to its new number, or removes it if it has none.
void renumberSites(ClusterSpec& cluster, FunctionRef<std::optional<std::int64_t>(std::int64_t)> newNumber);

/// True if sites or overrides tell the workers apart, so that their number matters to federated clients too.
bool hasOwnMachines(const ClusterSpec& cluster);
/// The network of a federated run, with a worker for each client. Client c has the site of worker c mod N.
/// It has that worker's speed and link as well, unless devices or the worker that hosts it set these.
ClusterSpec clusterOfClients(const RunSpec& spec);

/// True if slowed processes differ by their sites or overrides, so that client c must train in process c.
bool clientsAreProcesses(const RunSpec& spec);
/// The same clients in the same sites, with a worker for each.
RunSpec withWorkerForEachClient(RunSpec spec);

/// With `algorithm.site_rounds`, each site has an aggregator. In events and reports, the aggregators are the
/// ranks after the server, in the order of the sites. The server itself averages the clients on the switch.
constexpr int aggregatorOf(int site, int server) {
    return site == kNone ? server : server + 1 + site;
}
/// The sites that have an aggregator and at least one client.
std::vector<int> aggregatingSites(const RunSpec& spec);
/// For each client, the rank that sends it the model and receives its update.
std::vector<Rank> serversOfClients(const RunSpec& spec);
/// `evaluate_every`, rounded up to a whole number of global averages if the sites aggregate.
std::int64_t evaluationPeriod(const RunSpec& spec);

/// The names that overrides give the workers, with an empty text for each of the others. Empty if there is
/// none, and in a class, whose machines have their own. Clients have them only if each has a worker to itself
/// and the data does not name them.
std::vector<std::string> machineNamesOf(const RunSpec& spec);

}  // namespace rondo
