#include "engine/training/coordinator/worker_roster.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "engine/comm/control/recovery.h"
#include "engine/comm/control/world_settings.h"
#include "engine/training/branch/branch_state.h"

namespace rondo {

namespace {

/// Settings have seconds with fewer digits than a run's clock.
constexpr double kSameSecond = 1e-6;

}  // namespace

WorkerRoster::WorkerRoster(RunSpec spec, WorkerNumbers numbers, std::span<const MemberId> servers)
    : spec_(std::move(spec)),
      numbers_(std::move(numbers)),
      servers_(std::ssize(servers)),
      members_(static_cast<std::size_t>(spec_.workers)) {
    members_.insert(members_.end(), servers.begin(), servers.end());
    placeByRank_.resize(members_.size());
    std::iota(placeByRank_.begin(), placeByRank_.end(), 0);
}

std::optional<MemberId> WorkerRoster::memberAt(std::int64_t place) const {
    if (place < 0 || place >= std::ssize(members_)) return std::nullopt;
    return members_[static_cast<std::size_t>(place)];
}

std::optional<std::int64_t> WorkerRoster::placeOf(MemberId member) const {
    const auto found = std::ranges::find(members_, member);
    return found == members_.end() ? std::nullopt : std::optional(found - members_.begin());
}

/// A pipeline's places are its stages. Elsewhere, a new member gets the first place that nobody has had.
std::vector<std::int64_t> WorkerRoster::placesFor(std::span<const MemberId> workers) const {
    const bool areStages = traitsOf(spec_).shardsModel();
    std::vector<std::int64_t> places;
    std::int64_t unused = 0;
    for (const MemberId worker : workers) {
        while (memberAt(unused)) ++unused;
        const auto own = areStages ? std::optional(std::ssize(places)) : placeOf(worker);
        places.push_back(own ? *own : unused++);
    }
    for (std::int64_t server = 0; server < servers_; ++server) places.push_back(spec_.workers + server);
    return places;
}

RunSpec WorkerRoster::settingsFor(std::span<const MemberId> workers) const {
    const std::vector<std::int64_t> places = placesFor(workers);
    NextPlaces ranks(members_.size() + workers.size());
    for (Rank rank{0}; rank.index() < places.size(); ++rank.value)
        ranks[static_cast<std::size_t>(places[rank.index()])] = rank;
    // No fault counts as struck by its time alone: noteStruck() knows which have.
    RunSpec spec = settingsOfNextWorld(spec_, ranks, std::ssize(workers), Step{0}, -1);
    for (FaultSpec& fault : spec.faults)
        if (fault.kind == FaultKind::Kill && spec.workers == 1) fault.forSeconds.reset();  // it ends the run
    return spec;
}

std::vector<std::int32_t> WorkerRoster::seat(std::span<const MemberId> workers, Step first, double now) {
    const std::vector<std::int64_t> before = std::exchange(placeByRank_, placesFor(workers));
    // A worker that returns has missed the faults that were planned for its absence.
    const auto isMissed = [&](const FaultSpec& fault) {
        const bool hasPassed = fault.atSecond ? *fault.atSecond < now : fault.atStep < first.value;
        return hasPassed && !lastsAWhile(fault.kind) && std::ranges::count(before, fault.worker) == 0;
    };
    if (!clientsOf(spec_)) std::erase_if(spec_.faults, isMissed);

    std::vector<std::int32_t> numbers;
    for (std::size_t rank = 0; rank < workers.size(); ++rank) {
        const std::int64_t place = placeByRank_[rank];
        std::ranges::replace(members_, std::optional(workers[rank]), std::nullopt);
        members_.resize(std::max(members_.size(), static_cast<std::size_t>(place) + 1));
        members_[static_cast<std::size_t>(place)] = workers[rank];
        const std::int64_t index = place < spec_.workers ? place : place - servers_;
        numbers.push_back(numbers_.numberOf(static_cast<std::int32_t>(index)));
    }
    return numbers;
}

void WorkerRoster::handOver(MemberId lost, MemberId successor) {
    const auto place = placeOf(lost), own = placeOf(successor);
    if (!place) return;
    if (own) members_[static_cast<std::size_t>(*own)] = lost;
    members_[static_cast<std::size_t>(*place)] = successor;
}

std::optional<FaultSpec> WorkerRoster::withRanks(FaultSpec fault) const {
    const auto rankAt = [this](std::int64_t place) {
        return std::ranges::find(placeByRank_, place) - placeByRank_.begin();
    };
    fault.worker = rankAt(fault.worker);
    if (fault.peer) fault.peer = rankAt(*fault.peer);
    const bool arePresent = std::max(fault.worker, fault.peer.value_or(0)) < std::ssize(placeByRank_);
    return arePresent ? std::optional(fault) : std::nullopt;
}

FaultSpec WorkerRoster::withPlaces(FaultSpec fault) const {
    fault.worker = placeOfRank(fault.worker);
    if (fault.peer) fault.peer = placeOfRank(*fault.peer);
    return fault;
}

void WorkerRoster::plan(FaultSpec fault) {
    if (!fault.atStep && !fault.atSecond) fault.atStep = 0;
    spec_.faults.push_back(withPlaces(fault));
}

void WorkerRoster::cancel(FaultSpec fault) {
    std::erase(spec_.faults, withPlaces(fault));
}

void WorkerRoster::applyRecovery(const FaultSpec& recovery) {
    std::erase_if(spec_.faults, [&recovery](const FaultSpec& fault) {
        const bool sameEnds = (fault.worker == recovery.worker && fault.peer == recovery.peer) ||
                              (fault.worker == recovery.peer && fault.peer == recovery.worker);
        return fault.kind == recovery.kind && sameEnds && !fault.forSeconds && fault.atSecond &&
               *fault.atSecond <= recovery.atSecond;
    });
}

void WorkerRoster::noteStruck(FaultHappened& fault, double now) {
    const auto isRank = [this](Rank rank) { return rank.value >= 0 && rank.index() < placeByRank_.size(); };
    const bool isOfRanks = isRank(fault.stamp.rank) && (fault.peer.value == kNone || isRank(fault.peer));
    if (clientsOf(spec_) || fault.kind == FaultKind::Kill || !isOfRanks) return;
    FaultHappened placed = fault;
    placed.stamp.rank.value = static_cast<std::int32_t>(placeOfRank(fault.stamp.rank.value));
    if (fault.peer.value != kNone)
        placed.peer.value = static_cast<std::int32_t>(placeOfRank(fault.peer.value));

    const double began = std::max(0.0, secondsOf(fault.stamp.at)), left = began + fault.seconds - now;
    auto planned = std::ranges::find_if(spec_.faults, [&](const FaultSpec& one) {
        return one.atSecond && std::abs(*one.atSecond - began) < kSameSecond && isPlanOf(one, placed);
    });
    if (planned == spec_.faults.end())
        planned = std::ranges::find_if(
            spec_.faults, [&placed](const FaultSpec& one) { return one.atStep && isPlanOf(one, placed); });
    if (planned == spec_.faults.end()) return;

    if (left > 0 && fault.kind == FaultKind::Pause) {
        fault.seconds -= left;
        planned->atSecond.reset();
        planned->atStep = 0;
        planned->forSeconds = left;
    } else if (left > 0 && lastsAWhile(fault.kind)) {
        planned->atStep.reset();
        planned->atSecond = began;
        if (isSlowdown(fault.kind) && fault.factor == 1 && !planned->forSeconds)
            applyRecovery(FaultSpec(*planned));
    } else {
        spec_.faults.erase(planned);
    }
}

void WorkerRoster::resume(std::vector<FaultHappened> struck, Step first, double now) {
    for (FaultHappened& fault : struck) noteStruck(fault, now);
    NextPlaces same;
    for (Rank rank{0}; rank.index() < placeByRank_.size(); ++rank.value) same.emplace_back(rank);
    spec_ = settingsOfNextWorld(spec_, same, spec_.workers, first, now);
}

}  // namespace rondo
