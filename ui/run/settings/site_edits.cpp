#include "ui/run/settings/site_edits.h"

#include <algorithm>

#include "engine/comm/cluster_links.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Its uplink has a tenth of a machine's bandwidth, so that it makes a difference.
void addSite(RunSpec& spec) {
    std::vector<SiteSpec>& sites = spec.cluster.sites;
    const auto nameOfNumber = [](std::size_t number) { return "Site " + std::to_string(number); };
    std::size_t number = sites.size() + 1;
    while (std::ranges::count(sites, nameOfNumber(number), &SiteSpec::name) > 0) ++number;
    sites.push_back(
        {.name = nameOfNumber(number), .gbitPerS = std::max(1e-6, spec.cluster.link.gbitPerS / 10)});
    spec.cluster.groups = {};  // sites rule out racks
}

}  // namespace

bool canHaveSites(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.trains && !traits.represented && !traits.outside && spec.runOn != RunOn::Lab;
}

RunSpec withRacksAsSites(RunSpec spec) {
    ClusterSpec& cluster = spec.cluster;
    if (!canHaveSites(spec) || clientsOf(spec) || !cluster.sites.empty() || !hasUplinks(cluster)) return spec;
    ClusterSpec given = cluster;
    given.times = {};  // a fixed message time would hide the racks
    const ClusterLinks links(given, static_cast<int>(spec.workers));
    const auto siteOf = [&](int rack) -> SiteSpec& {
        while (std::ssize(cluster.sites) <= rack)
            cluster.sites.push_back({"Rack " + std::to_string(cluster.sites.size()),
                                     {},
                                     given.groups.gbitPerS,
                                     given.groups.latencyUs / 2});
        return cluster.sites[static_cast<std::size_t>(rack)];
    };
    for (int worker = 0; worker < spec.workers; ++worker)
        siteOf(links.siteOf(worker)).workers.push_back(worker);
    if (const int rack = links.siteOf(static_cast<int>(spec.workers)); serversOf(spec) > 0 && rack != kNone)
        cluster.serverSite = siteOf(rack).name;
    else if (serversOf(spec) > 0)  // its messages cross only one uplink, but have the latency between racks
        cluster.serverLink.latencyUs =
            std::max(given.serverLink.latencyUs.value_or(given.link.latencyUs), given.groups.latencyUs);
    cluster.groups = {};
    return spec;
}

RunSpec withMove(RunSpec spec, const SiteMove& move) {
    spec = withRacksAsSites(std::move(spec));
    std::vector<SiteSpec>& sites = spec.cluster.sites;
    if (move.site >= std::ssize(sites)) return spec;
    if (move.site == SiteMove::kNewSite) addSite(spec);
    for (SiteSpec& site : sites)
        std::erase_if(site.workers,
                      [&](std::int64_t worker) { return std::ranges::count(move.workers, worker) > 0; });
    if (move.server) spec.cluster.serverSite.clear();
    if (move.site == kNone) return spec;
    SiteSpec& target =
        move.site == SiteMove::kNewSite ? sites.back() : sites[static_cast<std::size_t>(move.site)];
    target.workers.insert(target.workers.end(), move.workers.begin(), move.workers.end());
    std::ranges::sort(target.workers);
    if (move.server) spec.cluster.serverSite = target.name;
    return spec;
}

RunSpec withoutSite(RunSpec spec, int site) {
    spec = withRacksAsSites(std::move(spec));
    if (site < 0 || site >= std::ssize(spec.cluster.sites)) return spec;
    if (siteOfServers(spec.cluster) == site) spec.cluster.serverSite.clear();
    spec.cluster.sites.erase(spec.cluster.sites.begin() + site);
    return spec;
}

bool ringEntersEachSiteOnce(const RunSpec& spec) {
    if (traitsOf(spec).collective != Collective::Ring || spec.cluster.sites.size() < 2) return false;
    const std::vector<int> sites = sitesOfWorkers(spec.cluster, spec.workers);
    for (int site = 0; site < std::ssize(spec.cluster.sites); ++site) {
        int entries = 0;
        for (std::size_t i = 0; i < sites.size(); ++i)
            entries += sites[i] != site && sites[(i + 1) % sites.size()] == site;
        if (entries != 1 || std::ranges::count(sites, site) < 2) return false;
    }
    return true;
}

}  // namespace rondo::ui
