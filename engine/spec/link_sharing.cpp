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

bool workerLinksDiffer(const RunSpec& spec) {
    const auto hasOwnLink = [&link = spec.cluster.link](const WorkerOverride& own) {
        return own.latencyUs.value_or(link.latencyUs) != link.latencyUs ||
               own.gbitPerS.value_or(link.gbitPerS) != link.gbitPerS ||
               own.downGbitPerS.value_or(link.gbitPerS) != link.gbitPerS;
    };
    const auto harmsLink = [](const FaultSpec& fault) {
        return fault.kind == FaultKind::CutLink || (fault.kind == FaultKind::DegradeLink && fault.factor > 1);
    };
    return std::ranges::any_of(spec.cluster.overrides, hasOwnLink) ||
           std::ranges::any_of(spec.faults, harmsLink);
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

bool canShareFairly(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.trains || traits.represented || !hasModelledLinks(spec) || spec.cluster.times.messageMs)
        return false;
    if (traits.hasClients() && !spec.cluster.clientsOnWorkers && spec.cluster.overrides.empty()) return false;
    return whyShapingCannotShare(spec).empty();
}

void resolveSharing(RunSpec& spec) {
    LinkSpec& link = spec.cluster.link;
    // Sites are fair wherever they have an effect, and stay in the settings of runs that cannot be fair.
    if (!spec.cluster.sites.empty() && !sitesHaveEffect(spec) && link.sharing == LinkSharing::Fair)
        link.autoSharing = true;
    if (!link.autoSharing) return;
    const bool needsFair = needsFairSharing(spec.cluster) || sitesHaveEffect(spec);
    const bool isFair = needsFair || (canShareFairly(spec) && workerLinksDiffer(spec));
    link.sharing = isFair ? LinkSharing::Fair : LinkSharing::Fifo;
}

RunSpec settingsForWorkers(RunSpec spec) {
    if (!sitesHaveEffect(spec) || !spec.cluster.shaped) spec = withoutSiteLinks(std::move(spec));
    for (WorkerOverride& own : spec.cluster.overrides) own.name.clear();
    if (clientsOf(spec) && !clientsAreProcesses(spec)) spec.cluster.overrides.clear();
    spec.cluster.link.autoSharing = !spec.cluster.sites.empty();
    spec.cluster.slowMotion = slowMotionOf(spec);
    return spec;
}

}  // namespace rondo
