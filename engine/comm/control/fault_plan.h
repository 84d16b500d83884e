#pragma once

#include <atomic>
#include <mutex>
#include <vector>

#include "engine/comm/links.h"
#include "engine/events/event.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What goes wrong in a run, and since when. A fault begins at its second, or when its worker enters its
/// step; one that names neither (from the window) when its worker enters any. A worker stands still,
/// loses a step or leaves at its next step border; what is slowed or cut feels it at once. What each does:
///   slow          the worker's computations take `factor` times as long
///   pause         it stands still for a while
///   restart       it loses what it computes in this step, is away for a while and computes it again
///   kill          it leaves the run
///   cut_link      messages between worker and peer, both ways, wait until the link is there again
///   degrade_link  they take `factor` times as long to pass
/// Thread: any.
class FaultPlan final : public LinkState {
  public:
    /// Chance that a worker's part of a step fails, whatever else goes wrong: a `restart` that is away for no
    /// time, drawn from the seed.
    struct TaskFailures {
        double chance = 0;
        std::uint64_t seed = 0;
        int workers = 1;
    };
    explicit FaultPlan(std::vector<FaultSpec> faults) : FaultPlan(std::move(faults), TaskFailures{}) {}
    FaultPlan(std::vector<FaultSpec> faults, const TaskFailures& failures);
    /// While the run goes on. If its step or second has passed, it begins at the next border. A fault with
    /// both has begun already, at that second in that step: so one end of a link tells the other, where both
    /// have plans of their own. One that is in this plan already is not added twice.
    void add(const FaultSpec& fault);

    /// Before a run goes on at time `now`: faults that have happened don't strike again, and last as long as
    /// they were to, also those that were not planned.
    void goOn(const std::vector<FaultHappened>& happened, Picoseconds now);

    /// For a federated run, whose faults name clients (algorithms/federated/client_faults.h): from now on no
    /// fault strikes a worker or a link, and the faults that are added wait for takeAdded().
    void leaveToClients();
    std::vector<FaultSpec> takeAdded();

    struct Struck {
        FaultSpec fault;
        Picoseconds begin{0};
    };
    /// The worker enters a step at `now`: the faults that strike it there, each returned once.
    std::vector<Struck> enter(Rank worker, Step step, Picoseconds now);

    /// Faults of links and slowness that took effect by `now` but were not returned by `enter`, since their
    /// worker came to no further border.
    std::vector<Struck> untold(Picoseconds now);

    /// Factor on the time of what the worker computes.
    double slowness(Rank worker, Picoseconds now) const;
    double slowness(Rank from, Rank to, Picoseconds now) const override;
    Picoseconds openFrom(Rank from, Rank to, Picoseconds now) const override;
    bool damaged() const override { return ofLinks_.load(std::memory_order_acquire); }

  private:
    struct Entry {
        FaultSpec fault;
        std::optional<Picoseconds> begin;
        bool told = false;
        bool activeAt(Picoseconds now) const;
        std::optional<Picoseconds> end() const;
        bool between(Rank a, Rank b) const;
    };
    static Entry entryOf(const FaultSpec& fault);
    static bool isOfLink(const FaultSpec& fault) {
        return fault.kind == FaultKind::CutLink || fault.kind == FaultKind::DegradeLink;
    }
    bool taskFails(Rank worker, Step step) const;
    Entry* knownAs(const Entry& begun);

    const TaskFailures failures_;
    std::atomic<bool> any_;  ///< spares runs without faults the lock
    std::atomic<bool> ofLinks_;
    mutable std::mutex mutex_;
    std::vector<Entry> entries_;
    std::size_t planned_;                          ///< the first entries are those of the settings
    std::optional<std::vector<FaultSpec>> added_;  ///< set by leaveToClients()
};

}  // namespace rondo
