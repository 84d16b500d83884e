// How HostWorkerPool measures its machines: their links by a probe and from their transfers, and their speeds
// from their spans.
#include <algorithm>

#include "app/room/host_worker_pool.h"
#include "app/room/rank_endpoint.h"
#include "app/room/rank_transport.h"
#include "engine/base/scope_exit.h"
#include "engine/results/time_shares.h"

namespace rondo::cli {

namespace {

double megabitsOf(double bytesPerSecond) {
    return std::clamp(bytesPerSecond * 8 / 1e6, 1e-3, 1e9);
}

void setLink(MeasuredMachine& machine, const LinkEstimate& link) {
    if (link.site) machine.site = static_cast<std::int64_t>(*link.site);
    if (link.peerRoundTrip > 0) machine.peerRoundTripMs = std::min(1e6, 1e3 * link.peerRoundTrip);
    if (link.up <= 0 || link.down <= 0) return;
    machine.upMbitPerS = megabitsOf(link.up);
    machine.downMbitPerS = megabitsOf(link.down);
    machine.atLeast = link.atLeast;
}

/// The shortest of the recent ones, which has not waited behind other messages.
double roundTripSeconds(const net::MemberInfo& member) {
    return 2 * secondsOf(member.clockUncertainty);
}

/// Numbers the computers of these members from 0. The host's is the last, and belongs to `host` too.
std::map<MemberId, int> numberComputers(const std::vector<net::MemberInfo>& members, MemberId host) {
    std::map<MemberId, int> computers;
    std::vector<RankEndpoint> known;
    std::vector<MemberId> onHost{host};
    for (const net::MemberInfo& member : members) {
        const RankEndpoint endpoint = RankEndpoint::of(member);
        if (!endpoint.tunnelled && endpoint.address == endpoint.hostAddress) {
            onHost.push_back(member.member);
            continue;
        }
        const auto same = std::ranges::find_if(
            known, [&](const RankEndpoint& other) { return other.sharesComputerWith(endpoint); });
        computers[member.member] = static_cast<int>(same - known.begin());
        if (same == known.end()) known.push_back(endpoint);
    }
    for (const MemberId member : onHost) computers[member] = static_cast<int>(known.size());
    return computers;
}

}  // namespace

std::string HostWorkerPool::probeLinks(std::span<const MemberId> workers, Nanoseconds validFrom,
                                       const std::stop_token& stop) {
    std::vector<MemberId> members;
    std::vector<net::MemberInfo> infos;
    for (const net::MemberInfo& member : host_.roster()) {
        if (!member.present() || std::ranges::count(workers, member.member) == 0) continue;
        members.push_back(member.member);
        infos.push_back(member);
    }
    const std::map<MemberId, int> computers = numberComputers(infos, kFirstServer);
    std::vector<int> computerOfRank(members.size());
    std::ranges::transform(members, computerOfRank.begin(), [&](MemberId one) { return computers.at(one); });
    const std::int64_t relayedBefore = relayedBytes_();
    const auto measure = [&](const ProbeRank& host, std::span<const double> roundTrips) {
        const ProbeResult result = leadProbe(host, roundTrips, computerOfRank);
        std::vector<MemberId> ranks = members;
        ranks.push_back(kFirstServer);
        const std::int64_t relayed = relayedBytes_();
        const std::lock_guard lock(mutex_);
        present_->links.addProbe(ranks, result.network, validFrom, now());
        present_->overhead.probe += result.bytes;
        present_->relayedBefore += relayed - relayedBefore;
    };
    try {
        if (!members.empty()) probe(members, stop, measure);
    } catch (const CommError& error) {
        if (stop.stop_requested()) return {};
        std::vector<MemberId> remaining;
        for (const net::MemberInfo& member : host_.roster())
            if (member.present() && std::ranges::count(workers, member.member) > 0)
                remaining.push_back(member.member);
        if (remaining.size() < workers.size()) return probeLinks(remaining, validFrom, stop);
        return std::string("The links could not be measured, because a machine ") +
               (error.kind() == CommError::Kind::WrongSize ? "sent an invalid message."
                                                           : "did not respond in time.");
    }
    return {};
}

void HostWorkerPool::probe(const std::vector<MemberId>& workers, const std::stop_token& stop,
                           ProbeWork lead) {
    const std::lock_guard onlyProbe(probeMutex_);
    std::vector<double> roundTrips(workers.size());
    for (const net::MemberInfo& member : host_.roster())
        if (const auto rank = std::ranges::find(workers, member.member); rank != workers.end())
            roundTrips[static_cast<std::size_t>(rank - workers.begin())] = roundTripSeconds(member);
    std::vector<MemberId> members = workers;
    members.push_back(kFirstServer);
    const auto ranks = static_cast<int>(members.size());
    std::vector<BeginWorld> world(members.size());
    --probeGeneration_;
    for (Rank rank{0}; rank.value < ranks; ++rank.value)
        world[rank.index()] = {.generation = probeGeneration_, .rank = rank, .shape = {{1}, 1}};
    addPeers(members, world, [ranks](int a, int b) { return areProbePartners(a, b, ranks); });

    host_.setProbeRanks(workers);
    const ScopeExit end([&] {
        host_.setProbeRanks({});
        for (const MemberId worker : workers)
            host_.send(worker, rankFrame(RankCommand(EndWorld{}), kProbeWorld));
    });
    for (std::size_t rank = 0; rank < workers.size(); ++rank)
        host_.send(workers[rank], rankFrame(RankCommand(world[rank]), kProbeWorld));
    connectProbe(listener_, host_.relayFor(kProber, world.back().rank), world.back(), stop,
                 [&](const ProbeRank& host) { lead(host, roundTrips); });
}

void HostWorkerPool::recordTransfers(MemberId own, std::span<const TransferSlice> transfers) {
    const std::int64_t now = steadyNow() / kTransferSlice;
    for (const TransferSlice& transfer : transfers) {
        const auto peer = std::ranges::find(present_->rankOf, transfer.to,
                                            [](const auto& entry) { return entry.second.value; });
        if (peer == present_->rankOf.end() || transfer.slice > now + 1) continue;
        const MemberId other = std::min(peer->first, kFirstServer);
        if (transfer.received)
            present_->links.add(other, own, transfer);
        else
            present_->links.add(own, other, transfer);
    }
}

void HostWorkerPool::tally(MemberId member, const Event& event) {
    Present& present = *present_;
    if (const auto* route = std::get_if<RouteChosen>(&event); route && route->relayed)
        for (const auto& [other, rank] : present.rankOf)
            if (rank == route->peer && other < kFirstServer) present.relayedRoutes.emplace(member, other);
    const auto* span = std::get_if<Span>(&event);
    // The first step includes LibTorch's warm-up.
    if (!span || !computesIn(span->phase) || span->step <= present.first.value) return;
    ComputeTally& tally = present.tallies[member];
    tally.seconds += secondsOf(span->stamp.at - span->begin);
    if (span->step > tally.lastStep) ++tally.steps;
    tally.lastStep = std::max(tally.lastStep, span->step);
    if (span->phase == Phase::Forward) tally.samples += expected_.batch / expected_.accumulation;
}

std::vector<ComputeTally> HostWorkerPool::computeTallies(std::span<const MemberId> workers) {
    const std::lock_guard lock(mutex_);
    std::vector<ComputeTally> tallies;
    for (const MemberId worker : workers) tallies.push_back(present_->tallies[worker]);
    return tallies;
}

ClassEvidence HostWorkerPool::describe(std::span<const MemberId> workers, const EvidenceWindow& window) {
    std::map<MemberId, net::MemberInfo> roster;
    for (net::MemberInfo& member : host_.roster()) roster[member.member] = std::move(member);
    std::vector<net::MemberInfo> members;
    for (const MemberId worker : workers) {
        members.push_back(roster[worker]);
        members.back().member = worker;  // it may have left before the run
    }
    const std::map<MemberId, int> computers = numberComputers(members, kFirstServer);
    const std::int64_t relayed = relayedBytes_(), data = samples_.bytesSent();
    const std::lock_guard lock(mutex_);
    Present& present = *present_;
    // A machine that accepts no connections is the cause of its relays. Otherwise, either end may be.
    std::set<MemberId> behindRelay;
    for (const auto& [one, other] : present.relayedRoutes)
        if (roster[one].peerPort != 0 && roster[other].peerPort != 0) behindRelay.insert({one, other});

    MeasuredClass measured{.overhead = present.overhead};
    measured.overhead.relaying = relayed - present.relayedBefore;
    measured.overhead.data = data;
    // Whoever waits for a machine that stands still reads no other, so any link may look slow.
    const bool allRun = std::ranges::all_of(present.standstills, [](const auto& entry) {
        return entry.second < MachineFindings::kLongStandstill;
    });
    const NetworkFindings network = present.links.estimate(computers, window, allRun);
    const std::vector<LinkFinding>& links = network.machines;
    const auto linkOf = [&](MemberId member) {
        return links[static_cast<std::size_t>(computers.at(member))];
    };
    const auto findingsOf = [&](MemberId member) {
        const LinkFinding link = linkOf(member);
        MachineFindings findings{.packetLoss = link.loss,
                                 .coreWait = present.coreWaits[member],
                                 .standstill = present.standstills[member]};
        if (link.slowSince) findings.slowSince = *link.slowSince * kTransferSlice;
        for (const auto& [other, computer] : computers)
            if (computer == link.onlyPeer)
                findings.onlyPeer = other == kFirstServer ? "the host" : roster[other].name;
        findings.peerIsFastHost = link.peerWasFaster && link.onlyPeer == computers.at(kFirstServer);
        return findings;
    };
    std::vector<MachineFindings> findings;
    setLink(measured.host, links.back().link);
    if (network.medium) measured.mediumMbitPerS = megabitsOf(*network.medium);
    for (const SharedUplink& uplink : network.uplinks)
        measured.sites.push_back({megabitsOf(uplink.rates[0]), megabitsOf(uplink.rates[1]), uplink.isCertain,
                                  uplink.fastestLimit() == 0});
    for (const MemberId worker : workers) {
        const net::MemberInfo& member = roster[worker];
        MeasuredMachine machine{.name = member.name,
                                .relayed = member.peerPort == 0 || behindRelay.contains(worker)};
        const bool isOnHost = computers.at(worker) == computers.at(kFirstServer);
        setLink(machine, isOnHost ? present.links.probed(worker) : linkOf(worker).link);
        findings.push_back(findingsOf(worker));
        if (member.clockKnown) {
            double& shortest = present.roundTrips.try_emplace(worker, roundTripSeconds(member)).first->second;
            shortest = std::min(shortest, roundTripSeconds(member));
            machine.roundTripMs = 1e3 * shortest;
        }
        measured.machines.push_back(std::move(machine));
    }
    measured.sortSites();
    findings.push_back(findingsOf(kFirstServer));
    ClassEvidence evidence{std::move(measured), std::move(findings)};
    if (network.slowSince) evidence.slowSince = *network.slowSince * kTransferSlice;
    return evidence;
}

}  // namespace rondo::cli
