#pragma once

#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "engine/events/event.h"

namespace rondo::ui {

/// Gives each worker one place on the screen for a whole run. A rank is only a position in one generation:
/// when worker 1 of four is lost, workers 2 and 3 continue as ranks 1 and 2. The first workers have their
/// first ranks as places, the servers follow them, and then come the workers that joined later.
///
/// WorkersPlaced says who holds each rank. Earlier versions do not publish it, so there it is inferred from
/// the kills and from the names of the machines.
class RankPlaces {
  public:
    RankPlaces() = default;
    /// Counts at the beginning of the run.
    RankPlaces(int workers, int servers) : workers_(std::max(workers, 0)), servers_(servers) {
        generations_.front().workers = generations_.front().numbered = workers_;
    }
    void take(const WorkersPlaced& placed) { announced_ = placed; }
    /// `faults` are those of the run so far, with places.
    void take(const WorldChanged& world, std::span<const FaultHappened> faults);
    /// Notes which machine holds a rank of the latest generation, unless WorkersPlaced has said so.
    void identify(Rank rank, const std::string& machine);

    int workers() const { return workers_; }                                ///< at the beginning
    int servers() const { return servers_; }                                ///< constant during a run
    int joined() const { return generations_.back().numbered - workers_; }  ///< places after the servers

    // Times are in run seconds.
    int workersAt(double seconds) const { return at(seconds).workers; }
    /// Counts the changes of the workers up to that time.
    std::ptrdiff_t generationAt(double seconds) const { return &at(seconds) - generations_.data(); }
    /// True if the workers are not the first ones in their first order.
    bool isRegroupedAt(double seconds) const {
        return workersAt(seconds) != workers_ || !at(seconds).numbers.empty();
    }
    Rank placeOf(Rank rank, double seconds) const;
    /// kNone if the worker at that place is not in the run.
    Rank rankAt(int place, double seconds) const;
    /// The id of a worker's process on the host; 0 if it is unknown.
    int processAt(int place, double seconds) const;
    /// True if WorkersPlaced has said who the latest workers are.
    bool isAnnounced() const { return !generations_.back().members.empty(); }
    /// In the latest generation; kNone if it does not train.
    Rank placeOfMember(const MemberChanged& member) const;

    Rank placeOfNumber(int number) const;
    int numberAt(int place) const { return place < workers_ ? place : place - servers_; }

    /// The same event with places instead of its ranks.
    template <class Event>
    Event placed(Event event) const {
        const double seconds = secondsOf(event.stamp.at);
        const auto place = [&](Rank& rank) { rank = placeOf(rank, seconds); };
        place(event.stamp.rank);
        if constexpr (requires { event.peer = Rank{}; }) place(event.peer);
        if constexpr (requires { event.worker = Rank{}; }) place(event.worker);
        if constexpr (requires { event.from = event.to = Rank{}; }) {
            place(event.from);
            place(event.to);
        }
        if constexpr (std::is_same_v<Event, UpdatesJudged>)
            for (std::int32_t& worker : event.workers) worker = placeOf(Rank{worker}, seconds).value;
        return event;
    }

  private:
    struct Generation {
        double seconds = 0;
        int workers = 0;
        int numbered = 0;                        ///< the workers that have taken part up to here
        std::vector<std::int32_t> numbers = {};  ///< by rank; empty if each is its rank
        // Empty unless WorkersPlaced has announced this generation.
        std::vector<std::uint32_t> members = {};
        std::vector<std::int32_t> processes = {};

        int numberOf(Rank rank) const { return numbers.empty() ? rank.value : numbers[rank.index()]; }
        std::vector<std::int32_t> allNumbers() const;
    };
    const Generation& at(double seconds) const;
    std::vector<std::int32_t> inferNumbers(int workers, std::span<const FaultHappened> faults) const;
    void numberLatest(std::vector<std::int32_t> numbers);

    int workers_ = 0, servers_ = 0;
    std::vector<Generation> generations_ = std::vector<Generation>(1);  ///< the settings', then the events'
    WorkersPlaced announced_;
    std::map<std::string, std::int32_t> machines_;  ///< their numbers, where those are inferred
};

}  // namespace rondo::ui
