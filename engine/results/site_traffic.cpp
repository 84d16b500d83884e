#include "engine/results/site_traffic.h"

#include "engine/comm/cluster_links.h"
#include "engine/spec/sites.h"

namespace rondo {

std::vector<SiteTraffic> trafficOfSites(const RunSpec& spec, std::span<const LinkReport> links) {
    const ClientsSpec* clients = clientsOf(spec);
    const bool clientsMove = clients && spec.runOn != RunOn::Virtual && !clientsAreProcesses(spec);
    if (spec.cluster.sites.empty() || traitsOf(spec).represented || clientsMove) return {};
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

std::vector<std::string> siteNamesOfWorkers(const RunSpec& spec) {
    std::vector<std::string> names;
    if (spec.cluster.sites.empty()) return names;
    for (const int site : sitesOfWorkers(spec.cluster, spec.workers))
        names.push_back(site == kNone ? std::string()
                                      : spec.cluster.sites[static_cast<std::size_t>(site)].name);
    return names;
}

RunSpec withLastingNumbers(RunSpec spec, const WorkerNumbers& numbers,
                           std::span<const std::string> siteNames) {
    spec.workers = std::ssize(siteNames);
    for (WorkerOverride& own : spec.cluster.overrides)
        own.worker = numbers.numberOf(static_cast<std::int32_t>(own.worker));
    for (SiteSpec& site : spec.cluster.sites) {
        site.workers.clear();
        for (std::size_t number = 0; number < siteNames.size(); ++number)
            if (siteNames[number] == site.name) site.workers.push_back(static_cast<std::int64_t>(number));
    }
    return spec;
}

}  // namespace rondo
