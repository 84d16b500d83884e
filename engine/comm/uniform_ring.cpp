#include "engine/comm/uniform_ring.h"

#include "engine/comm/cluster_links.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

bool hasUniformRing(const RunSpec& spec) {
    const ClusterSpec& cluster = spec.cluster;
    return hasOneRing(spec) && cluster.sites.empty() && !needsFairSharing(cluster) && spec.faults.empty() &&
           !hasUnequalNics(cluster) && cluster.groups.size == 0 && cluster.link.jitterUs == 0;
}

bool limitsMessages(const RunSpec& spec) {
    constexpr int kMaxRanksWithAllMessages = 64;
    return spec.runOn == RunOn::Virtual && spec.weights.modelled && spec.workers > kMaxRanksWithAllMessages &&
           hasUniformRing(spec);
}

}  // namespace rondo
