#include "engine/results/rank_places.h"

#include <limits>
#include <set>
#include <utility>

namespace rondo {

namespace {

/// Limits the result, as a damaged stream may hold any number.
Rank moved(int rank, std::int64_t by) {
    constexpr std::int64_t kMost = std::numeric_limits<std::int32_t>::max();
    return Rank{static_cast<std::int32_t>(std::min(rank + by, kMost))};
}

bool numbersWorld(const WorkersPlaced& placed, const WorldChanged& world) {
    const std::set<std::int32_t> distinct(placed.numbers.begin(), placed.numbers.end());
    return placed.isPossible() && std::ssize(placed.numbers) == world.workers &&
           std::ssize(distinct) == world.workers && *distinct.begin() >= 0 &&
           *distinct.rbegin() < RankPlaces::kMaxNumberedWorkers;
}

}  // namespace

void RankPlaces::take(const WorkersPlaced& placed) {
    const bool isFirst = generations_.size() == 1 && std::ssize(placed.numbers) == workers_;
    if (isFirst && WorkerNumbers::areValid(placed.numbers)) numbers_ = WorkerNumbers(placed.numbers);
    announced_ = placed;
    for (std::int32_t& number : announced_.numbers) number = numbers_.indexOf(number);
}

/// A fault that continues in the next generation is published again there, with the time at which it began.
FaultHappened RankPlaces::inLatestGeneration(FaultHappened fault) const {
    const Generation& latest = generations_.back();
    const double before = latest.seconds - secondsOf(fault.stamp.at);
    if (generations_.size() <= 2 || before <= 0 || fault.seconds <= before) return fault;
    fault.stamp.at = latest.at;
    fault.seconds -= before;
    return fault;
}

void RankPlaces::take(const WorldChanged& world) {
    WorkersPlaced placed = std::exchange(announced_, {});
    if (world.workers < 1) return;
    if (!numbersWorld(placed, world)) placed = {};
    if (std::ranges::count(placed.members, 0U) == std::ssize(placed.members)) placed.members.clear();
    const int needed = placed.numbers.empty() ? world.workers : std::ranges::max(placed.numbers) + 1;
    if (needed == world.workers && std::ranges::is_sorted(placed.numbers)) placed.numbers.clear();
    // Changes must be in order of time, even if a damaged stream says otherwise.
    const Nanoseconds since = std::max(world.stamp.at, generations_.back().at);
    generations_.push_back({.at = since,
                            .seconds = secondsOf(since),
                            .workers = world.workers,
                            .numbered = std::max(generations_.back().numbered, needed),
                            .numbers = std::move(placed.numbers),
                            .members = std::move(placed.members),
                            .processes = std::move(placed.processes)});
}

const RankPlaces::Generation& RankPlaces::at(double seconds) const {
    return *std::prev(
        std::upper_bound(generations_.begin() + 1, generations_.end(), seconds,
                         [](double time, const Generation& one) { return time < one.seconds; }));
}

Rank RankPlaces::placeOfIndex(int index) const {
    return index < workers_ ? Rank{index} : moved(index, servers_);
}

Rank RankPlaces::placeOf(Rank rank, double seconds) const {
    const bool isUnchanged = generations_.size() <= 2 && generations_.back().workers == workers_;
    if (isUnchanged || rank.value < 0) return rank;
    const Generation& generation = at(seconds);
    if (rank.value < generation.workers) return placeOfIndex(generation.numberOf(rank));
    // Without servers, this is a late event of a larger generation.
    return servers_ == 0 ? rank : moved(rank.value, std::int64_t{workers_} - generation.workers);
}

Rank RankPlaces::rankAt(int place, double seconds) const {
    const Generation& generation = at(seconds);
    if (isServer(place)) return moved(place, std::int64_t{generation.workers} - workers_);
    const std::vector<std::int32_t>& numbers = generation.numbers;
    const std::ptrdiff_t rank =
        numbers.empty() ? indexAt(place) : std::ranges::find(numbers, indexAt(place)) - numbers.begin();
    return Rank{rank < generation.workers ? static_cast<std::int32_t>(rank) : kNone};
}

int RankPlaces::processAt(int place, double seconds) const {
    const std::vector<std::int32_t>& processes = at(seconds).processes;
    const Rank rank = rankAt(place, seconds);
    return rank.value >= 0 && rank.index() < processes.size() ? processes[rank.index()] : 0;
}

Rank RankPlaces::placeOfMember(const MemberChanged& member) const {
    const Generation& latest = generations_.back();
    if (latest.members.empty()) return placeOf(member.rank, latest.seconds);
    const auto found = std::ranges::find(latest.members, member.member);
    if (found == latest.members.end()) return Rank{kNone};
    return placeOf(Rank{static_cast<std::int32_t>(found - latest.members.begin())}, latest.seconds);
}

}  // namespace rondo
