#include "engine/comm/cluster_links.h"

#include <algorithm>

namespace rondo {

ClusterLinks::ClusterLinks(const ClusterSpec& cluster) {
    if (cluster.times.messageMs) {
        default_.latency = *cluster.times.messageMs * 1e-3;
        return;
    }
    const auto terms = [](double latencyUs, double gbitPerS) {
        return LinkTerms{latencyUs * 1e-6, gbitPerS * 1e9 / 8};
    };
    const LinkSpec& link = cluster.link;
    const double second = link.secondGbitPerS.value_or(0);
    default_ = terms(link.latencyUs, link.gbitPerS + second);
    for (const WorkerOverride& own : cluster.overrides) {
        const auto rank = static_cast<std::size_t>(own.worker);
        if (rank >= nics_.size()) nics_.resize(rank + 1, default_);
        nics_[rank] =
            terms(own.latencyUs.value_or(link.latencyUs), own.gbitPerS.value_or(link.gbitPerS) + second);
    }
    rackSize_ = static_cast<int>(cluster.groups.size);
    acrossRacks_ = terms(cluster.groups.latencyUs, cluster.groups.gbitPerS);
}

LinkTerms ClusterLinks::nic(int rank) const {
    return rank >= 0 && rank < std::ssize(nics_) ? nics_[static_cast<std::size_t>(rank)] : default_;
}

LinkTerms ClusterLinks::between(int from, int to) const {
    const LinkTerms link = LinkTerms::slower(nic(from), nic(to));
    const bool crosses = rackSize_ > 0 && from / rackSize_ != to / rackSize_;
    return crosses ? LinkTerms::slower(link, acrossRacks_) : link;
}

bool hasUnequalNics(const ClusterSpec& cluster) {
    const LinkSpec& link = cluster.link;
    return !cluster.times.messageMs && std::ranges::any_of(cluster.overrides, [&](const WorkerOverride& own) {
        return own.latencyUs.value_or(link.latencyUs) != link.latencyUs ||
               own.gbitPerS.value_or(link.gbitPerS) != link.gbitPerS;
    });
}

}  // namespace rondo
