#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "engine/base/clock.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A fault of a client that has begun.
struct ClientFault {
    FaultSpec spec;
    Picoseconds begin{0};
    std::int64_t round = 0;
};

/// True if the client drops out for good.
inline bool losesClient(const FaultSpec& fault) {
    return fault.kind == FaultKind::Kill || (fault.kind == FaultKind::CutLink && !fault.forSeconds);
}

/// How long the parts of a client's task take without faults.
struct TaskDurations {
    Picoseconds download{0}, training{0}, upload{0};
};
/// When the parts of a task end.
struct TaskEnds {
    Picoseconds received{0}, trained{0}, returned{0};
    int restarts = 0;  ///< how often the client has repeated its training
};

/// The faults of a federated run. A fault's `worker` is a client, and its `at_step` is the number of
/// completed rounds. A fault with neither a step nor a second begins with the next round.
///
///   slow          The client trains `factor` times slower.
///   pause         It is offline: it is not sampled, and a task in progress stands still.
///   restart       It loses the training of its task in progress, is offline for a while, and trains again.
///   kill          It drops out for good, and a task in progress is lost.
///   cut_link      Its messages to and from the server wait. A permanent cut is the same as `kill`.
///   degrade_link  Its messages take `factor` times as long.
///
/// A slowdown applies for exactly as long as it lasts, even to a part of a task. See comm/control/recovery.h
/// for how a permanent one ends.
class ClientFaults {
  public:
    /// A fault whose second has already passed begins at `now`.
    void add(const FaultSpec& fault, Picoseconds now);
    /// Continues with a fault from before a checkpoint. It replaces the same fault of the settings, which
    /// must have been added before.
    void resume(const ClientFault& fault);
    /// Begins the faults that wait for this round or an earlier one.
    void startRound(std::int64_t round, Picoseconds now);
    /// The faults that began before `time` and have not been returned yet, in the order in which they began.
    std::vector<ClientFault> takeBegun(Picoseconds time, std::int64_t round);

    /// When the client drops out for good; Picoseconds::max() if it never does.
    Picoseconds lostAt(std::int64_t client) const;
    /// The number of clients that have dropped out for good by `now`.
    std::int64_t lostBy(Picoseconds now) const;
    /// `now` if no pause or restart keeps the client offline, or else the time at which the last of them
    /// ends.
    Picoseconds backAt(std::int64_t client, Picoseconds now) const;
    /// The times of a task that begins at `begin`, unless the client is lost first.
    TaskEnds endsOf(std::int64_t client, Picoseconds begin, const TaskDurations& durations) const;

  private:
    struct Entry {
        FaultSpec spec;
        Picoseconds begin = Picoseconds::max();  ///< max while it waits for its round
        bool taken = false;

        Picoseconds end() const;
        bool activeAt(Picoseconds now) const { return begin <= now && now < end(); }
    };
    using Entries = std::vector<Entry>;  ///< ordered by `begin`, and then by when they were added
    enum class Activity { Training, Transfer };

    const Entries& of(std::int64_t client) const;
    /// Infinite while the activity stands still.
    static double slowdownAt(const Entries& entries, Activity activity, Picoseconds now);
    /// When an activity that starts at `now` and takes `work` without faults is done.
    static Picoseconds finish(const Entries& entries, Activity activity, Picoseconds now, Picoseconds work);

    std::map<std::int64_t, Entries> clients_;
};

/// True if the faults of a federated run cannot make it shorter. Those that change which clients take part
/// can.
bool faultsOnlyDelay(const RunSpec& spec);

}  // namespace rondo
