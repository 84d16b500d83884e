#include "ui/views/topology/diagram_scene.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/link_sharing.h"
#include "ui/run/store/fault_times.h"

namespace rondo::ui {

namespace {

const WorkerOverride* clusterOverrideFor(const ClusterSpec& cluster, int rank) {
    const auto found = std::ranges::find(cluster.overrides, rank, &WorkerOverride::worker);
    return found == cluster.overrides.end() ? nullptr : &*found;
}

bool slowsDownNic(const WorkerOverride& own, const LinkSpec& usual) {
    return own.gbitPerS.value_or(usual.gbitPerS) < usual.gbitPerS ||
           own.downGbitPerS.value_or(usual.gbitPerS) < usual.gbitPerS ||
           own.latencyUs.value_or(usual.latencyUs) > usual.latencyUs;
}

/// The latest fault in effect, except that a killed worker stays marked as killed.
template <class Target>
const FaultHappened* faultInEffect(const DiagramScene& scene, Target target) {
    const FaultHappened* found = nullptr;
    const double moment = scene.moment();
    for (const FaultHappened& fault : scene.run().faults())
        if (strikes(fault, target) && activeAt(fault, moment) && (!found || found->kind != FaultKind::Kill))
            found = &fault;
    return found;
}

/// A run hangs in a deadlock, or when its ranks wait for a worker or link that never comes back.
bool endedInHang(const RunStore& run) {
    const auto blocks = [](const FaultHappened& fault) {
        const bool slowsDown = fault.kind == FaultKind::Slow || fault.kind == FaultKind::DegradeLink;
        return fault.kind == FaultKind::Kill || (!slowsDown && std::isinf(fault.seconds));
    };
    if (run.state() != RunState::Failed) return false;
    const bool deadlocked = run.result() && run.result()->deadlocked;
    return deadlocked || std::ranges::any_of(run.faults(), blocks);
}

double highestUplinkUtilisation(const DiagramScene& scene) {
    double highest = 0;
    for (int site = 0; site < std::ssize(scene.cluster().sites); ++site)
        highest = std::max(highest, scene.load.utilisation({NetworkLink::Kind::Uplink, site}).value_or(0));
    return highest;
}

bool crossesBusiestUplink(const DiagramScene& scene, LinkId link) {
    constexpr double kAlike = 0.9;
    const ClusterLinks links = scene.links();
    const auto utilisation = [&](int rank) {
        return scene.load.utilisation({NetworkLink::Kind::Uplink, links.siteOf(rank)}).value_or(0);
    };
    return std::max(utilisation(link.from), utilisation(link.to)) >= kAlike * highestUplinkUtilisation(scene);
}

}  // namespace

const RunStore& DiagramScene::run() const {
    static const RunStore none;
    return shownRun ? *shownRun : none;
}

const ClusterSpec& DiagramScene::cluster() const {
    return run().capacities().measured().hasLinks() ? run().capacities().cluster() : spec().cluster;
}

int DiagramScene::workers() const {
    return shownRun ? shownRun->workers() : static_cast<int>(watchedRanks(spec()));
}

std::vector<int> DiagramScene::workerRanks() const {
    std::vector<int> ranks(static_cast<std::size_t>(std::max(0, workers())));
    std::iota(ranks.begin(), ranks.end(), 0);
    for (int i = 0; i < run().places().joined(); ++i) ranks.push_back(workers() + servers() + i);
    return ranks;
}

bool DiagramScene::showsMoment() const {
    return hasRun() && focus.instant();
}

double DiagramScene::moment() const {
    return showsMoment() ? *focus.instant() : run().duration();
}

std::optional<LaneSpan> DiagramScene::spanOf(int rank) const {
    const auto spanIn = [&](Lane which) -> std::optional<LaneSpan> {
        const SpanLane* lane = laneOf(run(), rank, which);
        const LaneSpan* span = lane ? lane->at(std::llround(moment() * 1e9)) : nullptr;
        return span ? std::optional(*span) : std::nullopt;
    };
    const auto compute = spanIn(Lane::Compute);
    if (compute && compute->phase != Phase::Wait) return compute;
    const auto transfer = spanIn(Lane::Communication);
    return transfer ? transfer : compute;
}

Activity DiagramScene::activityOf(int rank) const {
    if (!laneOf(run(), rank, Lane::Compute)) return Activity::Unknown;
    const auto span = spanOf(rank);
    if (!span || span->phase == Phase::Wait) return Activity::Waiting;
    return span->phase == Phase::Synchronise ? Activity::Transferring : Activity::Computing;
}

TimeSplit DiagramScene::sharesOf(int rank, int count) const {
    TimeSplit sum;
    for (int i = std::max(rank, 0); i < rank + count && i < std::ssize(timeSplit); ++i) {
        const TimeSplit& split = timeSplit[static_cast<std::size_t>(i)];
        sum = {sum.compute + split.compute, sum.transfer + split.transfer, sum.waiting + split.waiting};
    }
    const double total = sum.compute + sum.transfer + sum.waiting;
    return total > 0 ? TimeSplit{sum.compute / total, sum.transfer / total, sum.waiting / total}
                     : TimeSplit{};
}

RankNames DiagramScene::names() const {
    return shownRun ? RankNames::of(*shownRun) : RankNames::of(spec());
}

QString DiagramScene::nameOf(int rank) const {
    const QString machine = hasRun() ? focus.machineOf(rank) : QString();
    return machine.isEmpty() ? rankName(rank, names()) : machine;
}

bool DiagramScene::isPresent(int rank) const {
    return !hasRun() || clientsOf(spec()) || rankAt(rank) != kNone;
}

bool DiagramScene::isByzantine(int rank) const {
    return !focus.liarsHidden() && run().trust().lies(rank);
}

bool DiagramScene::isBlocked(int rank) const {
    if (!endedInHang(run()) || moment() < run().duration() || !isPresent(rank)) return false;
    const FaultHappened* own = faultOf(rank);
    return !own || own->kind == FaultKind::Slow;
}

const FaultHappened* DiagramScene::faultOf(int rank) const {
    if (isPresent(rank)) return faultInEffect(*this, rank);
    // Every fault ends when the survivors regroup, but a rank that nobody took over is still the killed one.
    const auto kill = std::ranges::find_if(run().faults(), [&](const FaultHappened& fault) {
        return fault.kind == FaultKind::Kill && strikes(fault, rank) && secondsOf(fault.stamp.at) <= moment();
    });
    return kill == run().faults().end() ? nullptr : &*kill;
}

const FaultHappened* DiagramScene::faultOf(LinkId link) const {
    return faultInEffect(*this, link);
}

double DiagramScene::speedOf(int rank) const {
    const WorkerOverride* own = clusterOverrideFor(cluster(), rank);
    return own && hasModelledCompute(spec()) && !clientsOf(spec()) ? own->speed : 1;
}

bool DiagramScene::hasSlowNic(int rank) const {
    const WorkerOverride* own = clusterOverrideFor(cluster(), rank);
    return own && (hasKnownBandwidth(spec()) || run().capacities().measured().hasLinks()) &&
           slowsDownNic(*own, cluster().link);
}

std::vector<int> DiagramScene::outliers() const {
    constexpr std::size_t kMaxOutliers = 16;
    std::vector<int> ranks;
    const auto add = [&ranks](std::int64_t rank) {
        if (rank >= 0 && ranks.size() < kMaxOutliers && std::ranges::find(ranks, rank) == ranks.end())
            ranks.push_back(static_cast<int>(rank));
    };
    if (bottleneck.kind != BottleneckKind::Server) add(bottleneck.rank.value_or(kNone));
    for (const WorkerOverride& own : cluster().overrides)
        if (own.speed != 1 || slowsDownNic(own, cluster().link)) add(own.worker);
    for (const FaultHappened& fault : run().faults()) {
        add(fault.stamp.rank.value);
        add(fault.peer.value);
    }
    for (const FaultSpec& fault : spec().faults) add(fault.worker);
    for (int rank = 0; run().trust().any() && rank < workers(); ++rank)
        if (isByzantine(rank)) add(rank);
    return ranks;
}

bool DiagramScene::isBottleneck(int rank) const {
    switch (bottleneck.kind) {
        case BottleneckKind::Worker:
            return bottleneck.rank ? bottleneck.rank == rank : rank < workers();
        case BottleneckKind::Server:
            return rank >= workers() && rank < workers() + servers();
        default:
            return false;
    }
}

bool DiagramScene::isLimitedByUplinks() const {
    const ClusterSpec& cluster = spec().cluster;
    const double ofFirstWorker = load.utilisation({.index = 0}).value_or(1);
    if (!cluster.sites.empty()) {
        if (bottleneck.kind == BottleneckKind::Link)
            return highestUplinkUtilisation(*this) > 1.5 * ofFirstWorker;
        return std::ranges::any_of(
            cluster.sites, [&](const SiteSpec& site) { return site.latencyUs > cluster.link.latencyUs; });
    }
    const bool slower = bottleneck.kind == BottleneckKind::Link
                            ? cluster.groups.gbitPerS < cluster.link.gbitPerS ||
                                  load.utilisation({NetworkLink::Kind::Uplink, 0}) > 1.5 * ofFirstWorker
                            : cluster.groups.latencyUs > cluster.link.latencyUs;
    return slower && crossesRacks({0, workers() - 1});
}

bool DiagramScene::standsOut(LinkId link) const {
    return isBottleneck(link) &&
           (bottleneck.rank || bottleneck.kind == BottleneckKind::Server || isLimitedByUplinks());
}

bool DiagramScene::isBottleneck(LinkId link) const {
    const bool ownLink = link.from == link.to;
    // A server with a mostly idle link is limited by its optimiser step instead.
    if (bottleneck.kind == BottleneckKind::Server)
        return ownLink && load.utilisation({.index = link.from}).value_or(0) >= bottleneck.fraction / 2;
    if (bottleneck.kind != BottleneckKind::Link && bottleneck.kind != BottleneckKind::Latency) return false;
    if (!bottleneck.rank) {
        if (!isLimitedByUplinks()) return !ownLink;
        const bool ofAll = cluster().sites.empty() || bottleneck.kind == BottleneckKind::Latency;
        return crossesRacks(link) && (ofAll || crossesBusiestUplink(*this, link));
    }
    const int rank = *bottleneck.rank;
    if (link.from != rank && link.to != rank) return false;
    bool hasLinkFault = false;
    for (const FaultHappened& fault : run().faults()) {
        if (!isOfLink(fault.kind) || fault.stamp.rank.value != rank) continue;
        if (strikes(fault, link)) return true;
        hasLinkFault = true;
    }
    if (hasLinkFault && !hasSlowNic(rank)) return false;
    return rank == 0 && traitsOf(spec()).star ? ownLink : true;
}

bool DiagramScene::crossesRacks(LinkId link) const {
    const bool hasSites = hasUplinks(cluster()) || !cluster().sites.empty();
    if (!hasSites || !hasKnownBandwidth(spec()) || clientsOf(spec())) return false;
    return links().slowerSite(link.from, link.to) != kNone;
}

}  // namespace rondo::ui
