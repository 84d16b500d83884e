#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/functions.h"
#include "engine/serving/tournament.h"

namespace rondo {

/// What the dispatcher knows of its replicas. Finds the one that gets a request or a batch, and those that
/// time changes, in O(log n) of n replicas.
class ReplicaTable {
  public:
    struct Batch {
        std::int64_t number = 0;
        std::vector<std::int32_t> requests;
        Picoseconds asked{0};
    };
    struct Replica {
        enum class State { Off, Starting, Ready, Lost } state = State::Off;
        Picoseconds readyAt{0}, idleSince{0}, vanishesAt{kLongestRun};
        std::deque<std::int32_t> queue;  ///< where each has its own
        std::deque<Batch> asked;
        Picoseconds began{0}, lasts{0};  ///< about: the batch that it computes
        std::int32_t step = 0;
    };
    using State = Replica::State;

    /// When replicas take requests, and for how long they are idle before they end.
    struct Rules {
        std::size_t atOnce = 2;  ///< as Replicas::batchesAtOnce
        Picoseconds ahead{0};    ///< as Replicas::ahead
        std::int64_t maxBatch = 1;
        Picoseconds longestWait{0}, idleTime{0};
    };
    /// `since`: that each request waits. Outlives this.
    ReplicaTable(int count, const Rules& rules, const std::vector<Picoseconds>& since);

    int count() const { return static_cast<int>(all_.size()); }
    const Replica& operator[](int replica) const { return all_[static_cast<std::size_t>(replica)]; }
    void change(int replica, FunctionRef<void(Replica&)> act);

    int ready() const { return static_cast<int>(ready_.size()); }
    int starting() const { return starting_; }
    int running() const { return ready() + starting(); }
    /// Requests that replicas have, but don't compute yet.
    std::int64_t waiting() const { return waiting_; }

    int ready(std::size_t place) const { return ready_[place]; }  ///< in their order
    int firstOff() const { return off_.empty() ? kNone : off_.front(); }

    // Of the first `used` ready replicas; kNone: none of them.
    int shortest(int used) const;     ///< the one with the fewest requests
    int soonestFree(int used) const;  ///< an idle one, or else the first that takes a batch ahead

    /// It computes fewer batches than it could.
    bool idle(int replica) const { return (*this)[replica].asked.size() + 1 < rules_.atOnce; }

    // Where each has a queue of its own: the first that may send a batch, and when the next one may.
    int firstToSend(Picoseconds now) const { return sends_.first(now.count()); }
    Picoseconds nextToSend() const { return Picoseconds{sends_.least()}; }

    // Replicas that become ready, vanish, or, where some may end, have been idle for long enough: the first
    // one from `from` on, and when the next one does.
    bool endsBy(int replica, Picoseconds now) const { return ends_.of(replica) <= now.count(); }
    int firstDue(Picoseconds now, int from, bool mayEnd) const;
    Picoseconds nextDue(bool mayEnd) const;

  private:
    bool takesMore(const Replica& replica) const;
    std::int64_t waitingAt(const Replica& replica) const;
    void enlist(int replica, State state, bool in);
    void rank(int replica);
    int endOf(int used) const { return used < ready() ? ready_[static_cast<std::size_t>(used)] : count(); }

    const Rules rules_;
    const std::vector<Picoseconds>& since_;
    std::vector<Replica> all_;
    std::vector<int> ready_, off_;  ///< ascending
    int starting_ = 0;
    std::int64_t waiting_ = 0;
    // By requests, and by times in picoseconds.
    Tournament lengths_, free_, sends_, changes_, ends_;
};

}  // namespace rondo
