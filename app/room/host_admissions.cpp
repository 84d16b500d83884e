// How HostWorkerPool lets a machine into a run that is in progress.
#include <algorithm>
#include <cmath>

#include "app/room/host_worker_pool.h"
#include "app/room/rank_transport.h"

namespace rondo::cli {

void HostWorkerPool::expectTransfers(std::int64_t modelBytes) {
    const std::lock_guard lock(mutex_);
    present_->modelBytes = modelBytes;
    if (expected_.runOn != RunOn::Lab || store_ || prover_.joinable()) return;
    prover_ = std::jthread([this](const std::stop_token& stop) {
        while (const auto candidate = awaitCandidate(stop)) prove(*candidate, stop);
    });
}

void HostWorkerPool::admit(const net::MemberInfo& member) {
    Admissions& admissions = present_->admissions;
    const int failures = admissions.failuresOf(member.name, now());
    // The run may be waiting for the state that this worker brings back.
    const bool returns = present_->rankOf.contains(member.member) && failures <= 1;
    if (!prover_.joinable() || present_->ranks == 0 || returns)
        return inbox_.post({member.member, MemberJoined{}});
    admissions.add({member.member, member.name, {}, failures > 1});
    showAdmission(member.member, member.name);
    candidatesChanged_.notify_all();
}

void HostWorkerPool::suspend(const net::MemberInfo& member) {
    const std::string why = "its transfers stalled even through the relay";
    inbox_.post({member.member, MemberLost{why}});
    present_->absent.insert(member.member);
    present_->admissions.noteFailure(member.name, why, now());
    present_->admissions.add({member.member, member.name, {}, true});
    showHeldBack(member.member, present_->admissions.whyWaiting(member.name, now()));
}

void HostWorkerPool::showAdmission(MemberId member, const std::string& name) {
    const std::string why = present_->admissions.whyWaiting(name, now());
    if (why.empty() || isWaitingForMachine()) return host_.setRank(member, std::nullopt, kProofDetail);
    showHeldBack(member, why);
}

void HostWorkerPool::showHeldBack(MemberId member, const std::string& why) {
    host_.setRank(member, std::nullopt, why);
    host_.send(member, rankFrame(RankCommand(EndWorld{kProbeWorld, false, why}), kProbeWorld));
}

bool HostWorkerPool::isWaitingForMachine() const {
    return !present_->absent.empty();
}

std::optional<Admissions::Candidate> HostWorkerPool::awaitCandidate(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    std::optional<Admissions::Candidate> next;
    const auto isDue = [&] {
        return (next = present_->admissions.next(now(), isWaitingForMachine())).has_value();
    };
    while (!stop.stop_requested())
        if (candidatesChanged_.wait_for(lock, stop, std::chrono::milliseconds(200), isDue)) return next;
    return std::nullopt;
}

/// A long proof is made in parts, between which the other candidates get their turn.
void HostWorkerPool::prove(Admissions::Candidate candidate, const std::stop_token& stop) {
    const std::int64_t bytes = [this] {
        const std::lock_guard lock(mutex_);
        present_->links.beginDisturbance(now());
        return present_->modelBytes;
    }();
    bool failed = false;
    try {
        host_.setDetail(candidate.member, kProofDetail);
        probe({candidate.member}, stop, [&](const ProbeRank& host, std::span<const double> roundTrips) {
            proveLink(host, roundTrips.front(), bytes, candidate.proof);
        });
    } catch (const std::exception&) {
        failed = true;
    }

    const std::lock_guard lock(mutex_);
    Present& present = *present_;
    present.links.endDisturbance(now());
    if (stop.stop_requested()) return;
    if (failed) present.admissions.noteFailedProof(candidate, now());
    if (!present.admissions.holds(candidate.member)) return;
    if (failed) {
        present.admissions.add({candidate.member, candidate.name, {}, true});
        return showAdmission(candidate.member, candidate.name);
    }
    if (!candidate.proof.covers(bytes)) return present.admissions.add(std::move(candidate));
    const bool loadsHost = serversOf(expected_) > 0 || !present.relayedRoutes.empty();
    present.links.setProof(candidate.member, candidate.proof, kFirstServer, loadsHost ? present.ranks : 1);
    present.overhead.probe += std::llround(candidate.proof.up.bytes + candidate.proof.down.bytes);
    present.admissions.remove(candidate.member);
    host_.setDetail(candidate.member, {});
    inbox_.post({candidate.member, MemberJoined{}});
}

}  // namespace rondo::cli
