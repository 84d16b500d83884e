#include "engine/results/site_traffic.h"

#include "engine/comm/cluster_links.h"
#include "engine/spec/sites.h"

namespace rondo {

std::vector<SiteTraffic> trafficOfSites(const RunSpec& spec, std::span<const LinkReport> links) {
    const ClientsSpec* clients = clientsOf(spec);
    const bool clientsMove = clients && spec.runOn != RunOn::Virtual && !clientsAreProcesses(spec);
    if (spec.cluster.sites.empty() || traitsOf(spec).represented || clientsMove) return {};
    // Workers that joined during the run come after the servers, and are on the switch.
    std::vector<int> sites = clients ? sitesOfWorkers(clusterOfClients(spec), clients->clients)
                                     : sitesOfWorkers(spec.cluster, spec.workers);
    const int serverSite = siteOfServers(spec.cluster);
    sites.insert(sites.end(), static_cast<std::size_t>(serversOf(spec)), serverSite);
    for (int site = 0; traitsOf(spec).siteRounds > 0 && site < std::ssize(spec.cluster.sites); ++site)
        sites.push_back(site);
    const auto siteOf = [&](Rank rank) { return rank.index() < sites.size() ? sites[rank.index()] : kNone; };

    std::vector<SiteTraffic> traffic;
    traffic.reserve(spec.cluster.sites.size());
    for (const SiteSpec& site : spec.cluster.sites) traffic.push_back({site.name});
    const auto count = [&](int from, int to, std::int64_t bytes) {
        if (from == to) return;
        if (from != kNone) traffic[static_cast<std::size_t>(from)].sent += bytes;
        if (to != kNone) traffic[static_cast<std::size_t>(to)].received += bytes;
    };
    const ClusterLinks network = ClusterLinks::ofTraffic(spec);
    for (const LinkReport& link : links) {
        const int from = siteOf(link.from), to = siteOf(link.to);
        const int via = network.relayOf(link.from.value, link.to.value) ? serverSite : to;
        count(from, via, link.traffic.payloadBytes);
        count(via, to, link.traffic.payloadBytes);
    }
    return traffic;
}

}  // namespace rondo
