// How HostWorkerPool follows the bytes that move: downloads of the data, long transfers and dead links.
#include <algorithm>
#include <boost/json/serialize.hpp>

#include "app/room/host_worker_pool.h"
#include "app/room/rank_transport.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

/// Heartbeats without progress after which a run no longer waits for a download. A dead machine is dropped
/// much sooner; this is for a program that hangs.
constexpr int kMaxQuietBeats = 60;

/// A world of one worker with the run's data. A worker fetches and keeps the data for it.
BeginWorld downloadWorld(const RunSpec& spec, const SampleShape& shape, const std::string& sha256) {
    RunSpec alone;
    alone.name = "the download of the data";
    alone.runOn = RunOn::Lab;
    alone.workers = alone.batch = 1;
    alone.algorithm = SingleAlgorithm{};
    alone.data = spec.data;
    alone.model = spec.model;
    alone.seed = spec.seed;
    alone.stop = {.steps = 1};
    BeginWorld world;
    world.generation = kDownloadWorld;
    world.rank = Rank{0};
    world.spec = boost::json::serialize(toJson(alone));
    world.runBegan = steadyNow();
    world.plannedSteps = 1;
    world.shape = shape;
    world.dataSha256 = sha256;
    return world;
}

}  // namespace

void HostWorkerPool::handOut(const RunSpec& spec, const std::string& sha256,
                             std::span<const MemberId> members) {
    BeginWorld world = downloadWorld(spec, samples_.offered()->train.shape, sha256);
    const std::lock_guard lock(mutex_);
    present_->download = std::move(world);
    for (const net::MemberInfo& member : host_.roster())
        if (member.present() && std::ranges::count(members, member.member) > 0) beginDownload(member);
}

bool HostWorkerPool::beginDownload(const net::MemberInfo& member) {
    if (!present_->download) return false;
    if (traitsOf(expected_).hasClients() && member.situation.hasLocalData) return false;
    if (present_->downloads.try_emplace(member.member).second)
        host_.send(member.member, rankFrame(RankCommand(*present_->download), kDownloadWorld));
    return true;
}

void HostWorkerPool::endDownload(MemberId member) {
    if (!present_ || present_->downloads.erase(member) == 0) return;
    host_.send(member, rankFrame(RankCommand(EndWorld{kDownloadWorld, false, {}}), kDownloadWorld));
    showDownload(member, std::nullopt);
    for (const net::MemberInfo& info : host_.roster())
        if (info.member == member) admit(info);
}

void HostWorkerPool::showDownload(MemberId member, std::optional<int> percent) {
    if (!present_ || std::exchange(traffic_[member].shownPercent, percent) == percent) return;
    host_.setDetail(member, percent ? kDownloadDetail + std::to_string(*percent) + "%" : "");
}

std::vector<MemberId> HostWorkerPool::preparing() {
    const std::lock_guard lock(mutex_);
    std::vector<MemberId> members;
    if (!present_) return members;
    for (const auto& [member, quietBeats] : present_->downloads) members.push_back(member);
    for (const Admissions::Candidate& candidate : present_->admissions.candidates())
        if (!candidate.isDoubtful) members.push_back(candidate.member);
    return members;
}

void HostWorkerPool::progressed(net::MemberId member, const net::Progress& progress) {
    const std::lock_guard lock(mutex_);
    constexpr std::chrono::milliseconds kMissedBeat{1500};
    MemberTraffic& traffic = traffic_[member];
    // A worker may freeze before its first heartbeat.
    if (const auto last = std::exchange(traffic.lastBeat, now());
        !last || *traffic.lastBeat - *last >= kMissedBeat) {
        traffic.silentFrom = last.value_or(Nanoseconds{0});
        traffic.silentUntil = *traffic.lastBeat;
    }
    if (!present_) return;
    if (std::exchange(traffic.reported, progress.bytes) != progress.bytes) noteProgress(member);
    showDownload(member, progress.dataPercent);
    const auto rank = present_->rankOf.find(member);
    if (rank == present_->rankOf.end() || progress.generation != present_->world) return;
    if (present_->stalls) present_->stalls->report(rank->second, progress.links);
    present_->pulses[member] = progress.pulse;
    if (progress.transfers.size() <= net::Progress::kMaxTransfers)
        recordTransfers(member, progress.transfers);
    if (progress.coreWait > 0) present_->coreWaits[member] = std::min(1.0, progress.coreWait);
    if (progress.standstill > 0) present_->standstills[member] = std::min(1.0, progress.standstill);
}

std::int64_t HostWorkerPool::pulseOf(MemberId member) {
    const std::lock_guard lock(mutex_);
    return present_ ? present_->pulses[member] : 0;
}

Nanoseconds HostWorkerPool::silenceOf(MemberId member, Nanoseconds since) {
    const std::lock_guard lock(mutex_);
    const MemberTraffic& traffic = traffic_[member];
    if (!traffic.lastBeat) return {};
    return std::max(now() - std::max(since, *traffic.lastBeat),
                    traffic.silentUntil - std::max(since, traffic.silentFrom));
}

void HostWorkerPool::noteProgress(MemberId member) {
    const auto download = present_->downloads.find(member);
    if (download != present_->downloads.end())
        download->second = 0;
    else if (present_->rankOf.contains(member))
        ++progress_;
}

void HostWorkerPool::beat(const net::Relay& relay) {
    const std::lock_guard lock(mutex_);
    if (!present_) return;
    for (const auto& [rank, monitor] : present_->serverLinks)
        recordTransfers(kFirstServer, monitor->transfers().take({}));
    for (const TransferSlice& upload : relay.takeArrivals(present_->world)) {
        const auto sender = std::ranges::find(present_->rankOf, upload.from,
                                              [](const auto& entry) { return entry.second.value; });
        if (sender != present_->rankOf.end() && present_->serverLinks.contains(Rank{upload.to}))
            recordTransfers(sender->first, {&upload, 1});
    }
    findStalls(relay);
    const auto roster = host_.roster();
    for (const net::MemberInfo& member : roster) {
        if (!member.present()) continue;
        const std::int64_t bytes = host_.binaryBytes(member.member);
        if (std::exchange(traffic_[member.member].seen, bytes) != bytes) noteProgress(member.member);
        const auto download = present_->downloads.find(member.member);
        if (download != present_->downloads.end() && ++download->second > kMaxQuietBeats)
            endDownload(member.member);
    }
    if (std::exchange(announcedProgress_, progress_) == progress_) return;
    for (const net::MemberInfo& member : roster)
        if (present_->rankOf.contains(member.member)) host_.send(member.member, net::KeepWaiting{});
}

void HostWorkerPool::findStalls(const net::Relay& relay) {
    Present& present = *present_;
    if (!present.stalls) return;
    for (const auto& [rank, monitor] : present.serverLinks) present.stalls->report(rank, monitor->sample());
    const auto dead = present.stalls->check([&](Rank from, Rank to, Lane lane) {
        return relay.bytesFrom(from, {present.world, to, lane});
    });
    if (dead.empty()) return;
    present.stalls.reset();

    std::map<Rank, MemberId> memberOf;
    for (const auto& [member, rank] : present.rankOf) memberOf[rank] = member;
    std::map<MemberId, int> unreachable;  // by the number of its dead links that were already relayed
    for (const auto& [lower, higher] : dead) {
        const MemberId one = memberOf.at(lower), other = memberOf.at(higher);
        if (present.relayed.insert(std::minmax(one, other)).second || !prover_.joinable()) {
            inbox_.post({one, LinkStalled{other, numbers_.generationOf(present.world).value_or(0)}});
            continue;
        }
        for (const MemberId end : {one, other})
            if (end < kFirstServer) ++unreachable[end];
    }
    // If either end of a link may be at fault, their proofs decide.
    const auto likeliest =
        std::ranges::max_element(unreachable, {}, [](const auto& entry) { return entry.second; });
    for (const net::MemberInfo& member : host_.roster())
        if (unreachable.contains(member.member) && unreachable.at(member.member) == likeliest->second)
            suspend(member);
    // The coordinator may be waiting for the state of a server that is blocked on the dead link.
    for (const auto& [rank, monitor] : present.serverLinks)
        orderServer(memberOf.at(rank), EndWorld{present.world, true, "a link has stalled"});
}

}  // namespace rondo::cli
