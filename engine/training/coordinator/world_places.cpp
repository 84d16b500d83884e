// Who trains in the next world: the survivors, successors for lost workers, and members that have joined.
#include <algorithm>

#include "engine/data/batches/client_split.h"
#include "engine/settings/validate.h"
#include "engine/training/coordinator/world.h"

namespace rondo {

bool needsEveryWorker(const RunSpec& spec, WorkerPool& pool) {
    const AlgorithmTraits traits = traitsOf(spec);
    // Slowed clients cannot take turns on the remaining processes.
    if (traits.shardsModel() || (traits.hasClients() && isSlowed(spec))) return true;
    return pool.startsMembers() && (traits.sharding || traits.hasClients());
}

std::vector<MemberId> World::lostWorkers() const {
    std::vector<MemberId> lost;
    for (const Member& member : members_)
        if (!member.server && !member.survived()) lost.push_back(member.id);
    return lost;
}

std::vector<MemberId> World::idleMembers() const {
    std::vector<MemberId> idle = run_.pool.workers();
    std::erase_if(idle, [this](MemberId member) {
        return rankOf(member).value != kNone || run_.leftOut.contains(member) ||
               std::ranges::count(run_.joined, member) > 0;
    });
    return idle;
}

bool World::mayWaitForJoin(Nanoseconds& due) {
    if (!run_.pool.preparing().empty()) due = std::max<Nanoseconds>(due, awake_ + std::chrono::seconds(2));
    return awake_ < due && !run_.control.stopToken().stop_requested();
}

bool World::hasTooFewWorkers() const {
    std::vector<MemberId> workers;
    for (const Member& member : members_)
        if (!member.server && member.survived()) workers.push_back(member.id);
    if (workers.empty()) return false;
    for (workers.insert(workers.end(), run_.joined.begin(), run_.joined.end()); !workers.empty();
         workers.pop_back())
        if (std::vector<MemberId> sorted = workers; validate(settingsFor(sorted)).empty()) return false;
    return true;
}

bool World::findSuccessors() {
    const std::vector<MemberId> lost = lostWorkers();
    const auto hasAll = [&] { return run_.joined.size() >= lost.size(); };
    const auto takeSpares = [&] {
        for (const MemberId spare : idleMembers()) {
            if (hasAll()) break;
            run_.spares.push_back(lost[run_.joined.size()]);  // it does not enlarge the run if it returns
            run_.joined.push_back(spare);
        }
    };
    takeSpares();
    const bool needsAll = lostPart_ || needsEveryWorker(spec_, run_.pool);
    if (hasAll() || waitedInVain_ || !(needsAll || hasTooFewWorkers())) return hasAll();

    const std::vector<MemberId> connected = run_.pool.workers();
    Nanoseconds due = awake_;
    std::size_t expected = run_.joined.size();
    for (const MemberId member : lost) {
        if (expected >= lost.size() || std::ranges::count(run_.joined, member) > 0) continue;
        ++expected;
        // A killed machine of a class is still there, and starts again without its state.
        if (members_[rankOf(member).index()].killed && std::ranges::count(connected, member) > 0)
            run_.joined.push_back(member);
        else
            due = awake_ + run_.pool.startMember(member);
    }
    if (!hasAll() && !run_.pool.startsMembers() && due > awake_)
        warn("The remaining workers cannot continue alone (" + why_ + "). " +
             describeWait(std::chrono::round<std::chrono::seconds>(due - awake_), "another machine"));
    // A process that was started is worth waiting for, since it would cause another regrouping.
    const auto hasEnough = [&] { return !needsAll && !run_.pool.startsMembers() && !hasTooFewWorkers(); };
    while (!hasAll() && !hasEnough() && mayWaitForJoin(due)) {
        takeNext();
        if (!run_.pool.startsMembers()) takeSpares();
    }
    return hasAll();
}

std::vector<MemberId> World::lineUpCandidates() {
    std::vector<MemberId> waiting = run_.joined, candidates;
    const std::vector<MemberId> order = run_.pool.workers();
    std::ranges::stable_sort(waiting, {}, [&](MemberId member) { return std::ranges::find(order, member); });
    const auto isNew = [this](MemberId member) { return rankOf(member).value == kNone; };
    for (const Member& member : std::span(members_).first(remote_.size())) {
        if (member.survived()) candidates.push_back(member.id);
        if (member.survived() || !(stages_ || shards_)) continue;
        auto successor = std::ranges::find(waiting, member.id);
        if (successor == waiting.end()) successor = std::ranges::find_if(waiting, isNew);
        if (successor == waiting.end()) continue;
        run_.roster.handOver(member.id, *successor);
        candidates.push_back(*successor);
        waiting.erase(successor);
    }
    candidates.insert(candidates.end(), waiting.begin(), waiting.end());
    return candidates;
}

RunSpec World::settingsFor(std::vector<MemberId>& workers) const {
    std::vector<std::int64_t> missing;
    if (ownOrders_) missing = takeOverParts(workers);
    RunSpec spec = run_.roster.settingsFor(workers);
    spec.missingParts = std::move(missing);
    return spec;
}

bool World::mayGrow() const {
    if (run_.joined.empty()) return false;
    std::vector<MemberId> workers;
    for (const Member& member : std::span(members_).first(remote_.size())) workers.push_back(member.id);
    for (const MemberId joined : run_.joined) {
        if (rankOf(joined).value != kNone) return true;  // it was lost, so the world ends anyway
        workers.push_back(joined);
        const RunSpec larger = settingsFor(workers);
        if (larger.workers > spec_.workers && validate(larger).empty()) return true;
    }
    return false;
}

void World::choosePlaces(WorldStart& next) {
    for (const Member& server : std::span(members_).subspan(remote_.size()))
        next.servers.push_back(server.id);
    const std::vector<MemberId> candidates = lineUpCandidates();
    if (candidates.empty()) throw CommError(CommError::Kind::PeerGone, why_ + ", and no workers are left");
    // As many as the settings allow.
    auto count = stages_ ? std::min(std::ssize(candidates), spec_.workers) : std::ssize(candidates);
    for (; count > 0; --count) {
        next.workers.assign(candidates.begin(), candidates.begin() + count);
        if (validate(settingsFor(next.workers)).empty()) break;
    }
    next.numbers = run_.roster.seat(next.workers, next.first, secondsOf(run_.clock.now()));
    next.spec = settingsFor(next.workers);

    run_.joined.clear();
    for (const MemberId member : candidates) {
        const Rank rank = rankOf(member);
        const bool hasStayed = rank.value != kNone && members_[rank.index()].survived();
        const std::string name = run_.pool.nameOf(member);
        if (std::ranges::count(next.workers, member) == 0) {
            run_.joined.push_back(member);
            if (hasStayed)
                addWhy(name + " is on standby because the settings do not allow that many workers");
        } else if (!hasStayed) {
            const bool takesOver = (stages_ || shards_) && !lostWorkers().empty();
            const bool wasRestarted = rank.value != kNone && run_.pool.startsMembers();
            const char* const how = takesOver ? " took over" : " joined";
            addWhy(wasRestarted ? "a new process took over" : name + how);
        }
    }
}

std::vector<std::int64_t> World::takeOverParts(std::vector<MemberId>& workers) const {
    const std::vector<std::int64_t> parts = partsOfWorkers(spec_), firstParts = partsOfWorkers(run_.spec);
    std::vector<std::optional<MemberId>> owners(parts.size() + spec_.missingParts.size());
    std::vector<MemberId> joined;
    for (const MemberId worker : workers) {
        const Rank rank = rankOf(worker);
        if (rank.value == kNone)
            joined.push_back(worker);
        else
            owners[static_cast<std::size_t>(parts[rank.index()])] = worker;
    }
    // A worker that returns gets its own samples again, if they are free.
    std::erase_if(joined, [&](MemberId worker) {
        const auto place = run_.roster.placeOf(worker);
        if (!place || *place >= std::ssize(firstParts)) return false;
        auto& owner = owners[static_cast<std::size_t>(firstParts[static_cast<std::size_t>(*place)])];
        if (!owner) owner = worker;
        return owner == worker;
    });
    workers.clear();
    std::vector<std::int64_t> missing;
    auto newcomer = joined.begin();
    for (std::size_t part = 0; part < owners.size(); ++part) {
        if (!owners[part] && newcomer != joined.end()) owners[part] = *newcomer++;
        if (owners[part])
            workers.push_back(*owners[part]);
        else
            missing.push_back(static_cast<std::int64_t>(part));
    }
    return missing;
}

}  // namespace rondo
