#include "engine/spec/link_sharing.h"

#include <algorithm>
#include <utility>

#include "engine/spec/sites.h"

namespace rondo {

bool hasUplinks(const ClusterSpec& cluster) {
    return cluster.groups.size > 0 && cluster.sites.empty();
}

bool needsFairSharing(const ClusterSpec& cluster) {
    return cluster.mediumGbitPerS || std::ranges::any_of(cluster.overrides, &WorkerOverride::relayed);
}

bool sharesFairly(const ClusterSpec& cluster) {
    return cluster.link.sharing == LinkSharing::Fair && !cluster.times.messageMs;
}

bool describesClass(const ClusterSpec& cluster) {
    return cluster.link.sharing == LinkSharing::Fair && cluster.serverLink.latencyUs &&
           cluster.serverLink.gbitPerS;
}

bool sharesLinksBetweenRanks(const RunSpec& spec) {
    const std::int64_t rackSize = spec.cluster.groups.size;
    const bool hasRacks = rackSize > 0 && rackSize < spec.workers + serversOf(spec) && !clientsOf(spec);
    return hasRacks || needsFairSharing(spec.cluster) || sitesHaveEffect(spec);
}

std::string_view whyShapingCannotShare(const RunSpec& spec) {
    if (!spec.cluster.shaped) return {};
    if (std::ranges::any_of(spec.cluster.overrides, &WorkerOverride::relayed))
        return "traffic shaping cannot relay a worker's messages";
    if (spec.runOn == RunOn::Lab && sharesLinksBetweenRanks(spec))
        return "traffic shaping cannot share an uplink or a medium between the machines of a class";
    return {};
}

ClusterSpec linksInEffect(const RunSpec& spec) {
    ClusterSpec cluster = spec.cluster;
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.trains && !traits.represented && hasModelledLinks(spec) && whyShapingCannotShare(spec).empty())
        return cluster;
    cluster.link.sharing = LinkSharing::Fifo;
    cluster.mediumGbitPerS.reset();
    for (WorkerOverride& own : cluster.overrides) own.relayed = false;
    return cluster;
}

RunSpec settingsForWorkers(RunSpec spec) {
    const bool needsSites =
        (sitesHaveEffect(spec) && spec.cluster.shaped) || traitsOf(spec).collective == Collective::Auto;
    if (!needsSites) spec = withoutSiteLinks(std::move(spec));
    for (WorkerOverride& own : spec.cluster.overrides) own.name.clear();
    if (clientsOf(spec) && !clientsAreProcesses(spec)) spec.cluster.overrides.clear();
    spec.cluster.slowMotion = slowMotionOf(spec);
    return spec;
}

}  // namespace rondo
