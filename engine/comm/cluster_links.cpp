#include "engine/comm/cluster_links.h"

#include <algorithm>

#include "engine/comm/slow_start.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

LinkTerms termsOf(double latencyUs, double gbitPerS) {
    return {latencyUs * 1e-6, gbitPerS * 1e9 / 8};
}

}  // namespace

ClusterLinks::ClusterLinks(const ClusterSpec& cluster, int firstServer, bool sitesAggregate)
    : firstServer_(firstServer),
      sharesUplinks_(cluster.link.sharing == LinkSharing::Fair),
      sitesAggregate_(sitesAggregate) {
    if (cluster.times.messageMs) {
        default_.out.latency = default_.in.latency = *cluster.times.messageMs * 1e-3;
        return;
    }
    const auto machineOf = [&, &link = cluster.link](const auto& own) {
        const double latencyUs = own.latencyUs.value_or(link.latencyUs);
        const double out = own.gbitPerS.value_or(link.gbitPerS), second = link.secondGbitPerS.value_or(0);
        return Machine{termsOf(latencyUs, out + second),
                       termsOf(latencyUs, own.downGbitPerS.value_or(out) + second)};
    };
    default_ = machineOf(WorkerOverride{});
    if (cluster.serverLink.given()) server_ = machineOf(cluster.serverLink);
    for (const WorkerOverride& own : cluster.overrides) {
        Machine& worker = ownMachine(own.worker) = machineOf(own);
        worker.relayed = own.relayed;
    }
    if (cluster.mediumGbitPerS) medium_ = termsOf(0, *cluster.mediumGbitPerS);
    readSites(cluster);
}

ClusterLinks ClusterLinks::of(const RunSpec& spec) {
    return ClusterLinks(linksInEffect(spec), static_cast<int>(spec.workers));
}

ClusterLinks ClusterLinks::ofTraffic(const RunSpec& spec) {
    const ClientsSpec* clients = clientsOf(spec);
    if (!clients) return of(spec);
    return ClusterLinks(clusterOfClients(spec), static_cast<int>(clients->clients),
                        traitsOf(spec).siteRounds > 0);
}

void ClusterLinks::readSites(const ClusterSpec& cluster) {
    rack_.out = rack_.in = termsOf(cluster.groups.latencyUs, cluster.groups.gbitPerS);
    if (hasUplinks(cluster)) rackSize_ = static_cast<int>(cluster.groups.size);
    if (!sharesUplinks_) return;  // only a run on which sites have no effect can have them with fifo
    serverSite_ = siteOfServers(cluster);
    for (const SiteSpec& given : cluster.sites) {
        for (const std::int64_t worker : given.workers)
            ownMachine(worker).site = static_cast<int>(sites_.size());
        const double latencyUs = given.latencyUs.value_or(cluster.link.latencyUs);
        sites_.push_back({termsOf(latencyUs, given.gbitPerS),
                          termsOf(latencyUs, given.downGbitPerS.value_or(given.gbitPerS))});
        if (given.mediumGbitPerS) sites_.back().medium = termsOf(0, *given.mediumGbitPerS);
    }
}

ClusterLinks::Machine& ClusterLinks::ownMachine(std::int64_t worker) {
    const auto rank = static_cast<std::size_t>(worker);
    if (rank >= workers_.size()) workers_.resize(rank + 1, default_);
    return workers_[rank];
}

const ClusterLinks::Site& ClusterLinks::site(int index) const {
    return index >= 0 && index < std::ssize(sites_) ? sites_[static_cast<std::size_t>(index)] : rack_;
}

const ClusterLinks::Machine& ClusterLinks::machine(int rank) const {
    if (rank >= firstServer_) return server_ && !isAggregator(rank) ? *server_ : default_;
    return rank >= 0 && rank < std::ssize(workers_) ? workers_[static_cast<std::size_t>(rank)] : default_;
}

LinkTerms ClusterLinks::terms(LinkDirection direction) const {
    const auto [kind, index] = direction.link;
    if (kind == NetworkLink::Kind::Machine)
        return direction.outgoing ? machine(index).out : machine(index).in;
    if (kind == NetworkLink::Kind::Uplink) return direction.outgoing ? site(index).out : site(index).in;
    return (index == 0 ? medium_ : site(index - 1).medium).value_or(LinkTerms{});
}

LinkTerms ClusterLinks::between(int from, int to) const {
    LinkTerms slowest{uplinkLatency(from, to)};
    for (const LinkDirection direction : path(from, to))
        slowest = LinkTerms::slower(slowest, terms(direction));
    return slowest;
}

double ClusterLinks::uplinkLatency(int from, int to) const {
    const int here = siteOf(from), there = siteOf(to);
    if (here == there) return 0;
    if (rackSize_ > 0) return rack_.out.latency;
    const double leaving = here == kNone ? 0 : site(here).out.latency;
    const double entering = there == kNone ? 0 : site(there).in.latency;
    return leaving + entering;
}

int ClusterLinks::slowerSite(int from, int to) const {
    const int here = siteOf(from), there = siteOf(to);
    if (here == there) return kNone;
    if (here == kNone || there == kNone) return std::max(here, there);
    return site(there).in.bytesPerSecond < site(here).out.bytesPerSecond ? there : here;
}

NetworkLink ClusterLinks::narrowest(int from, int to) const {
    Path links = path(from, to);
    if (from >= firstServer_) std::swap(links[0], links[1]);
    return std::ranges::min(links, {}, [this](LinkDirection one) { return terms(one).bytesPerSecond; }).link;
}

ClusterLinks::Path ClusterLinks::path(int from, int to) const {
    using enum NetworkLink::Kind;
    Path links{{{Machine, from}, true}, {{Machine, to}, false}};
    const int here = siteOf(from), there = siteOf(to);
    if (here != there) {
        if (here != kNone) links.push_back({{Uplink, sharesUplinks_ ? here : from}, true});
        if (there != kNone) links.push_back({{Uplink, sharesUplinks_ ? there : to}, false});
    }
    if (medium_) links.push_back({{Medium, 0}, true});
    if (site(here).medium) links.push_back({{Medium, here + 1}, true});
    if (there != here && site(there).medium) links.push_back({{Medium, there + 1}, true});
    return links;
}

std::optional<int> ClusterLinks::relayOf(int from, int to) const {
    const bool betweenWorkers = from != to && std::max(from, to) < firstServer_;
    return betweenWorkers && (machine(from).relayed || machine(to).relayed) ? std::optional(firstServer_)
                                                                            : std::nullopt;
}

bool hasUnequalNics(const ClusterSpec& cluster) {
    const auto differs = [&link = cluster.link](const auto& own) {
        return own.latencyUs.value_or(link.latencyUs) != link.latencyUs ||
               own.gbitPerS.value_or(link.gbitPerS) != link.gbitPerS ||
               own.downGbitPerS.value_or(link.gbitPerS) != link.gbitPerS;
    };
    return !cluster.times.messageMs &&
           (differs(cluster.serverLink) || std::ranges::any_of(cluster.overrides, differs));
}

bool hasOneRing(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    // ZeRO sums the norm for clipping along a tree.
    const bool rings = traits.sharding ? traits.sharding->ranks == spec.workers && !spec.clipNorm
                                       : traits.collective == Collective::Ring;
    return rings && std::holds_alternative<NoCompression>(spec.compression);
}

// A ring enters and leaves each rack once.
bool sharesNoLink(const RunSpec& spec) {
    const ClusterSpec& cluster = spec.cluster;
    return hasOneRing(spec) && cluster.sites.empty() && !needsFairSharing(cluster) && !hasLongPaths(cluster);
}

ClusterSpec shapedClusterOf(const RunSpec& spec) {
    if (!clientsOf(spec)) return linksInEffect(spec);
    ClusterSpec cluster = clusterOfClients(spec);
    if (!clientsAreProcesses(spec)) cluster.overrides.clear();
    return cluster;
}

}  // namespace rondo
