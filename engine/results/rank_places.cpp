#include "engine/results/rank_places.h"

#include <limits>
#include <numeric>
#include <set>
#include <utility>

namespace rondo {

namespace {

/// No real run comes near it. Beyond it the stream is taken to be damaged, and each rank is its own number.
constexpr int kMaxNumberedWorkers = 1024;

/// Limits the result, as a damaged stream may hold any number.
Rank moved(int rank, std::int64_t by) {
    constexpr std::int64_t kMost = std::numeric_limits<std::int32_t>::max();
    return Rank{static_cast<std::int32_t>(std::min(rank + by, kMost))};
}

bool numbersWorld(const WorkersPlaced& placed, const WorldChanged& world) {
    const std::set<std::int32_t> distinct(placed.numbers.begin(), placed.numbers.end());
    return placed.isPossible() && std::ssize(placed.numbers) == world.workers &&
           std::ssize(distinct) == world.workers && *distinct.begin() >= 0 &&
           *distinct.rbegin() < kMaxNumberedWorkers;
}

}  // namespace

std::vector<std::int32_t> RankPlaces::Generation::allNumbers() const {
    if (!numbers.empty()) return numbers;
    std::vector<std::int32_t> ranks(static_cast<std::size_t>(workers));
    std::iota(ranks.begin(), ranks.end(), 0);
    return ranks;
}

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

void RankPlaces::take(const WorldChanged& world, std::span<const FaultHappened> faults) {
    WorkersPlaced placed = std::exchange(announced_, {});
    if (world.workers < 1) return;
    if (!numbersWorld(placed, world)) placed = {.numbers = inferNumbers(world.workers, faults)};
    // Changes must be in order of time, even if a damaged stream says otherwise.
    const Nanoseconds since = std::max(world.stamp.at, generations_.back().at);
    generations_.push_back({.at = since,
                            .seconds = secondsOf(since),
                            .workers = world.workers,
                            .members = std::move(placed.members),
                            .processes = std::move(placed.processes)});
    numberLatest(std::move(placed.numbers));
}

/// Survivors keep their order, and workers that join come last. Without a kill, nothing says who has left
/// until identify() does, so it is taken to be the last one.
std::vector<std::int32_t> RankPlaces::inferNumbers(int workers, std::span<const FaultHappened> faults) const {
    const Generation& before = generations_.back();
    if (std::max(workers, before.workers) > kMaxNumberedWorkers) return {};
    std::vector<std::int32_t> numbers = before.allNumbers();
    for (const FaultHappened& fault : faults)
        if (fault.kind == FaultKind::Kill && secondsOf(fault.stamp.at) >= before.seconds &&
            std::ssize(numbers) > workers)
            std::erase(numbers, indexAt(fault.stamp.rank.value));
    const std::set<std::int32_t> taken(numbers.begin(), numbers.end());
    for (std::int32_t number = 0; std::ssize(numbers) < workers; ++number)
        if (!taken.contains(number)) numbers.push_back(number);
    numbers.resize(static_cast<std::size_t>(workers));
    return numbers;
}

void RankPlaces::numberLatest(std::vector<std::int32_t> numbers) {
    Generation& latest = generations_.back();
    const int needed = numbers.empty() ? latest.workers : std::ranges::max(numbers) + 1;
    latest.numbered = std::max(generations_[generations_.size() - 2].numbered, needed);
    const bool areRanks = needed == latest.workers && std::ranges::is_sorted(numbers);
    latest.numbers = areRanks ? std::vector<std::int32_t>() : std::move(numbers);
}

void RankPlaces::identify(Rank rank, const std::string& machine) {
    const Generation& latest = generations_.back();
    if (!latest.members.empty() || rank.value < 0 || rank.value >= latest.workers ||
        std::max<std::ptrdiff_t>(latest.numbered, std::ssize(machines_)) >= kMaxNumberedWorkers)
        return;
    if (generations_.size() <= 2) {
        machines_.try_emplace(machine, rank.value);
        return;
    }
    // An unknown machine keeps the inferred number, unless that belongs to another one.
    const int inferred = latest.numberOf(rank);
    int unused = workers_;
    bool isTaken = false;
    for (const auto& known : machines_) {
        unused = std::max(unused, known.second + 1);
        isTaken = isTaken || known.second == inferred;
    }
    const std::int32_t own = machines_.try_emplace(machine, isTaken ? unused : inferred).first->second;
    std::vector<std::int32_t> numbers = latest.allNumbers();
    std::ranges::replace(numbers, own, inferred);
    numbers[rank.index()] = own;
    numberLatest(std::move(numbers));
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
