#include "engine/comm/network_terms.h"

#include <algorithm>

#include "engine/comm/cluster_links.h"

namespace rondo {

LinkTerms LinkTerms::slower(const LinkTerms& a, const LinkTerms& b) {
    return {std::max(a.latency, b.latency), std::min(a.bytesPerSecond, b.bytesPerSecond)};
}

double NetworkTerms::busyToAll(double bytes) const {
    const int rest = grouped() ? ranks % groupSize : 0;
    const int near = !grouped() ? ranks : rest > 0 ? rest : groupSize;
    return (near - 1) * bytes / link.bytesPerSecond +
           (near < ranks ? (ranks - near) * bytes / between.bytesPerSecond : 0.0);
}

NetworkTerms networkTermsOf(const ClusterSpec& cluster, int ranks) {
    const ClusterLinks links(cluster);
    // With a fixed message time the links have no racks, but a hierarchical all-reduce still has its groups.
    NetworkTerms terms{.ranks = ranks, .groupSize = static_cast<int>(cluster.groups.size)};
    for (int rank = 0; rank < std::max(1, ranks); ++rank)
        terms.link = LinkTerms::slower(terms.link, links.between(rank, rank));
    terms.between = LinkTerms::slower(terms.link, links.terms({{NetworkLink::Kind::Uplink}}));
    return terms;
}

}  // namespace rondo
