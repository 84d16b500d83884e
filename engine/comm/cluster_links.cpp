#include "engine/comm/cluster_links.h"

#include <algorithm>

namespace rondo {

ClusterLinks::ClusterLinks(const ClusterSpec& cluster, int firstServer)
    : firstServer_(firstServer), sharesUplinks_(cluster.link.sharing == LinkSharing::Fair) {
    if (cluster.times.messageMs) {
        default_.out.latency = default_.in.latency = *cluster.times.messageMs * 1e-3;
        return;
    }
    const auto termsOf = [](double latencyUs, double gbitPerS) {
        return LinkTerms{latencyUs * 1e-6, gbitPerS * 1e9 / 8};
    };
    const auto machineOf = [&, &link = cluster.link](const auto& own) {
        const double latencyUs = own.latencyUs.value_or(link.latencyUs);
        const double out = own.gbitPerS.value_or(link.gbitPerS), second = link.secondGbitPerS.value_or(0);
        return Machine{termsOf(latencyUs, out + second),
                       termsOf(latencyUs, own.downGbitPerS.value_or(out) + second)};
    };
    default_ = machineOf(WorkerOverride{});
    if (cluster.serverLink.given()) server_ = machineOf(cluster.serverLink);
    for (const WorkerOverride& own : cluster.overrides) {
        const auto rank = static_cast<std::size_t>(own.worker);
        if (rank >= workers_.size()) workers_.resize(rank + 1, default_);
        workers_[rank] = machineOf(own);
        workers_[rank].relayed = own.relayed;
        workers_[rank].secondSwitch = own.secondSwitch;
        hasSecondSwitch_ = hasSecondSwitch_ || own.secondSwitch;
    }
    rackSize_ = static_cast<int>(cluster.groups.size);
    uplink_ = termsOf(cluster.groups.latencyUs, cluster.groups.gbitPerS);
    if (cluster.mediumGbitPerS) medium_ = termsOf(0, *cluster.mediumGbitPerS);
}

const ClusterLinks::Machine& ClusterLinks::machine(int rank) const {
    if (rank >= firstServer_) return server_ ? *server_ : default_;
    return rank >= 0 && rank < std::ssize(workers_) ? workers_[static_cast<std::size_t>(rank)] : default_;
}

LinkTerms ClusterLinks::terms(LinkDirection direction) const {
    const auto [kind, index] = direction.link;
    if (kind == NetworkLink::Kind::Machine)
        return direction.outgoing ? machine(index).out : machine(index).in;
    return kind == NetworkLink::Kind::Uplink ? uplink_ : medium_.value_or(LinkTerms{});
}

LinkTerms ClusterLinks::between(int from, int to) const {
    LinkTerms slowest = LinkTerms::slower(machine(from).out, machine(to).in);
    if (rackOf(from) != rackOf(to)) slowest = LinkTerms::slower(slowest, uplink_);
    return medium_ ? LinkTerms::slower(slowest, *medium_) : slowest;
}

NetworkLink ClusterLinks::narrowest(int from, int to) const {
    Path links = path(from, to);
    if (from >= firstServer_) std::swap(links[0], links[1]);
    return std::ranges::min(links, {}, [this](LinkDirection one) { return terms(one).bytesPerSecond; }).link;
}

ClusterLinks::Path ClusterLinks::path(int from, int to) const {
    using enum NetworkLink::Kind;
    Path links{{{Machine, from}, true}, {{Machine, to}, false}};
    if (rackOf(from) != rackOf(to)) {
        if (rackOf(from) != kNone) links.push_back({{Uplink, sharesUplinks_ ? rackOf(from) : from}, true});
        if (rackOf(to) != kNone) links.push_back({{Uplink, sharesUplinks_ ? rackOf(to) : to}, false});
    }
    if (medium_) links.push_back({{Medium, 0}, true});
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

bool limitsFederatedServer(const ClusterSpec& cluster) {
    return cluster.serverLink.given() || cluster.link.sharing == LinkSharing::Fair ||
           cluster.clientsOnWorkers;
}

ClusterSpec shapedClusterOf(const RunSpec& spec) {
    constexpr double kUnlimitedGbitPerS = 1e6;
    if (!clientsOf(spec)) return spec.cluster;
    const LinkSpec& link = spec.cluster.link;
    if (link.sharing == LinkSharing::Fair)
        return {.link = {.latencyUs = link.latencyUs, .gbitPerS = link.gbitPerS, .sharing = link.sharing}};
    return {.link = {link.latencyUs, link.gbitPerS}, .serverLink = {0, kUnlimitedGbitPerS}};
}

}  // namespace rondo
