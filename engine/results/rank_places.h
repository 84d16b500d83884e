#pragma once

#include <algorithm>
#include <vector>

#include "engine/events/event.h"
#include "engine/results/worker_numbers.h"

namespace rondo {

/// Gives each worker one place for a whole run. A rank is only a position in one generation:
/// when worker 1 of four is lost, workers 2 and 3 continue as ranks 1 and 2. The first workers have their
/// first ranks as places, the servers follow them, and then come the workers that joined later.
///
/// WorkersPlaced says who holds each rank. Without it, each rank is its own place.
class RankPlaces {
  public:
    /// No real run comes near it. Beyond it the stream is taken to be damaged.
    static constexpr int kMaxNumberedWorkers = 1024;

    RankPlaces() = default;
    /// Counts at the beginning of the run. The faults of a run with clients name those instead of ranks.
    RankPlaces(int workers, int servers, bool hasClients = false)
        : workers_(std::max(workers, 0)), servers_(servers), hasClients_(hasClients) {
        generations_.front().workers = generations_.front().numbered = workers_;
    }
    void take(const WorkersPlaced& placed);
    void take(const WorldChanged& world);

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
    /// True if WorkersPlaced has said which members the latest workers are.
    bool isAnnounced() const { return !generations_.back().members.empty(); }
    /// In the latest generation; kNone if it does not train.
    Rank placeOfMember(const MemberChanged& member) const;

    bool isServer(int place) const { return place >= workers_ && place - workers_ < servers_; }
    /// Counts the workers without the servers.
    int indexAt(int place) const { return place < workers_ ? place : place - servers_; }
    const WorkerNumbers& numbers() const { return numbers_; }
    /// kNone for a worker that was lost before this run.
    Rank placeOfNumber(int number) const { return placeOfIndex(numbers_.indexOf(number)); }

    /// Kinds of events whose ranks are positions in one generation.
    template <class Kind>
    static constexpr bool kHasRanks = Kind::facts.ranksSendIt || std::is_same_v<Kind, GradientApplied>;

    /// The same event with places instead of its ranks.
    template <class Kind>
    Kind placed(Kind event) const {
        if constexpr (std::is_same_v<Kind, FaultHappened>) event = inLatestGeneration(event);
        const double seconds = secondsOf(event.stamp.at);
        replaceRanks(event, [&](Rank rank) { return placeOf(rank, seconds); });
        return event;
    }
    template <class Kind>
    void replaceRanks(Kind& event, const auto& replacement) const {
        if (std::is_same_v<Kind, FaultHappened> && hasClients_) return;
        const auto replace = [&](Rank& rank) { rank = replacement(rank); };
        replace(event.stamp.rank);
        if constexpr (requires { event.peer = Rank{}; }) replace(event.peer);
        if constexpr (requires { event.worker = Rank{}; }) replace(event.worker);
        if constexpr (requires { event.from = event.to = Rank{}; }) {
            replace(event.from);
            replace(event.to);
        }
        if constexpr (std::is_same_v<Kind, UpdatesJudged>)
            for (std::int32_t& worker : event.workers) worker = replacement(Rank{worker}).value;
    }

  private:
    struct Generation {
        Nanoseconds at{0};
        double seconds = 0;  ///< the same time
        int workers = 0;
        int numbered = 0;                        ///< the workers that have taken part up to here
        std::vector<std::int32_t> numbers = {};  ///< workers' indices by rank; empty if each is its rank
        // Empty unless WorkersPlaced has announced this generation.
        std::vector<std::uint32_t> members = {};
        std::vector<std::int32_t> processes = {};

        int numberOf(Rank rank) const { return numbers.empty() ? rank.value : numbers[rank.index()]; }
    };
    const Generation& at(double seconds) const;
    Rank placeOfIndex(int index) const;
    FaultHappened inLatestGeneration(FaultHappened fault) const;

    int workers_ = 0, servers_ = 0;
    bool hasClients_ = false;
    WorkerNumbers numbers_;
    std::vector<Generation> generations_ = std::vector<Generation>(1);  ///< the settings', then the events'
    WorkersPlaced announced_;
};

}  // namespace rondo
