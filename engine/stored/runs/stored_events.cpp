#include "engine/stored/runs/stored_events.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "engine/results/rank_places.h"
#include "engine/results/simulated_class.h"
#include "engine/settings/outside_settings.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxHeldEvents = 100'000;

/// The machines of a generation are named before its first step ends.
bool endsNaming(const Event& event) {
    return std::holds_alternative<StepCompleted>(event) || std::holds_alternative<WorldChanged>(event) ||
           std::holds_alternative<RunEnded>(event) || std::holds_alternative<RunStarted>(event);
}

}  // namespace

std::vector<Event> PlacesRepair::take(std::vector<Event> events) {
    std::vector<Event> ready;
    ready.reserve(events.size());
    for (Event& event : events) {
        if (!held_.empty() && (endsNaming(event) || held_.size() == kMaxHeldEvents))
            std::ranges::move(finish(), std::back_inserter(ready));
        follow(event);
        const bool lacksPlaces = isNeeded_ && generations_ > 1 && std::holds_alternative<WorldChanged>(event);
        (lacksPlaces || !held_.empty() ? held_ : ready).push_back(std::move(event));
    }
    return ready;
}

std::vector<Event> PlacesRepair::finish() {
    if (held_.empty()) return {};
    const std::size_t workers = numbers_.size();
    const Stamp stamp = std::get<WorldChanged>(held_.front()).stamp;
    held_.insert(held_.begin(), WorkersPlaced{stamp, numbers_, std::vector<std::uint32_t>(workers),
                                              std::vector<std::int32_t>(workers)});
    return std::exchange(held_, {});
}

void PlacesRepair::follow(const Event& event) {
    if (const auto* started = std::get_if<RunStarted>(&event)) {
        *this = {};
        if (const auto spec = parseRecordedSpec(started->spec)) spec_ = *spec;
        isNeeded_ = started->workers > 0 && started->workers <= RankPlaces::kMaxNumberedWorkers;
        firstWorkers_ = started->workers;
        numbers_.resize(isNeeded_ ? static_cast<std::size_t>(firstWorkers_) : 0);
        std::iota(numbers_.begin(), numbers_.end(), 0);
    }
    if (!isNeeded_) return;
    if (std::holds_alternative<WorkersPlaced>(event)) {
        isNeeded_ = false;
    } else if (const auto* world = std::get_if<WorldChanged>(&event)) {
        isNeeded_ = world->workers > 0 && world->workers <= RankPlaces::kMaxNumberedWorkers;
        if (isNeeded_) inferNumbers(*world);
    } else if (const auto* fault = std::get_if<FaultHappened>(&event)) {
        if (fault->kind == FaultKind::Kill && fault->stamp.at >= since_ && !clientsOf(spec_))
            killed_.push_back(fault->stamp.rank);
    } else if (const auto* member = std::get_if<MemberChanged>(&event)) {
        if (member->state == MemberChanged::State::Training) identify(member->rank, member->name);
    } else if (const auto* measured = std::get_if<ClassMeasured>(&event)) {
        Prediction ignored;
        for (Rank rank{0}; const std::string& name : readClassEvent(*measured, ignored).names()) {
            identify(rank, name);
            ++rank.value;
        }
    }
}

/// Survivors keep their order, and workers that join come last. Without a kill, nothing says who has left
/// until identify() does, so it is taken to be the last one.
void PlacesRepair::inferNumbers(const WorldChanged& world) {
    const std::vector<std::int32_t> before = numbers_;
    for (const Rank rank : std::exchange(killed_, {}))
        if (rank.value >= 0 && rank.index() < before.size() && std::ssize(numbers_) > world.workers)
            std::erase(numbers_, before[rank.index()]);
    const std::set<std::int32_t> taken(numbers_.begin(), numbers_.end());
    for (std::int32_t number = 0; std::ssize(numbers_) < world.workers; ++number)
        if (!taken.contains(number)) numbers_.push_back(number);
    numbers_.resize(static_cast<std::size_t>(world.workers));
    since_ = std::max(since_, world.stamp.at);
    ++generations_;
}

/// Notes which machine holds a rank. A pipeline's places are its stages, whichever machine holds them.
void PlacesRepair::identify(Rank rank, const std::string& machine) {
    if (cutsModel(spec_) || rank.value < 0 || rank.index() >= numbers_.size() ||
        std::ssize(machines_) >= RankPlaces::kMaxNumberedWorkers)
        return;
    if (generations_ <= 1) machines_.try_emplace(machine, rank.value);
    if (held_.empty()) return;
    // An unknown machine keeps the inferred number, unless that belongs to another one.
    const int inferred = numbers_[rank.index()];
    int unused = firstWorkers_;
    bool isTaken = false;
    for (const auto& known : machines_) {
        unused = std::max(unused, known.second + 1);
        isTaken = isTaken || known.second == inferred;
    }
    const std::int32_t own = machines_.try_emplace(machine, isTaken ? unused : inferred).first->second;
    std::ranges::replace(numbers_, own, inferred);
    numbers_[rank.index()] = own;
}

Result<RecordingEnd> readStoredEvents(const std::string& file, FunctionRef<bool(std::vector<Event>&)> take) {
    PlacesRepair repair;
    bool wantsMore = true;
    const auto pass = [&](std::vector<Event> events) {
        if (wantsMore && !events.empty()) wantsMore = take(events);
        return wantsMore;
    };
    auto end =
        readEvents(file, [&](std::vector<Event>& events) { return pass(repair.take(std::move(events))); });
    pass(repair.finish());
    return end;
}

}  // namespace rondo
