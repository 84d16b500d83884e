#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "engine/base/clock.h"
#include "engine/comm/control/run_control.h"

namespace rondo {

/// Decides up to which step each rank of a world may train without asking: about 50 ms beyond the last step
/// it has reported, and at least two steps. So no rank waits for the network, and a pause takes effect at
/// once.
///
/// Thread: one.
class StepGrants {
  public:
    /// `planned`: steps of the run; 0: no end. `meetEvery`: steps between two evaluations for which all ranks
    /// wait; 0: none. No rank passes such an evaluation before it is over, since it may end the run.
    /// `underWay`: steps that a rank begins before it has ended earlier ones (pipelines). Such ranks may go
    /// that much further, and don't wait for evaluations.
    StepGrants(RunControl& control, int ranks, Step first, std::int64_t planned, std::int64_t meetEvery,
               std::int32_t underWay = 0, double slowMotion = 1);

    /// An asynchronous rank resumes at a step of its own. Call it before the first grant.
    void startAt(Rank rank, Step first) {
        ranks_[rank.index()] = {first.value - 1, first.value - 1, first.value - 1};
    }

    /// Whether this is the next step for the rank to report, and one that it was allowed to begin.
    bool expects(Rank rank, Step step) const;
    /// The last step that any rank may begin.
    Step furthest() const;
    /// The last step that the rank has ended or skipped.
    Step lastReported(Rank rank) const { return Step{ranks_[rank.index()].reported}; }
    /// The last step that the rank may make.
    Step granted(Rank rank) const { return Step{ranks_[rank.index()].granted}; }
    bool isWaiting(Rank rank) const {
        const Progress& own = ranks_[rank.index()];
        return own.waitsBefore && *own.waitsBefore > own.granted;
    }
    /// The evaluation after `stepsDone` steps is over.
    void met(std::int64_t stepsDone) { met_ = std::max(met_, stepsDone); }

    /// The rank has ended the step at `ended`, or skipped it (0).
    void report(Rank rank, Step step, Nanoseconds ended);
    /// The rank waits before that step.
    void waits(Rank rank, Step before);
    /// The rank trains no more.
    void leaves(Rank rank);
    /// No rank may pass that step until letGo(). May be called by the RunControl while next() runs.
    void hold(Step last) { held_ = last.value; }
    void letGo() { held_.reset(); }
    /// Keeps the rank waiting before that step. The run still crosses that border for it, so checkpoints are
    /// taken there. It has no effect on a step that the rank may already begin.
    void stopBefore(Rank rank, Step step);
    /// True once the rank waits where stopBefore() keeps it, and nothing else does.
    bool hasStoppedBefore(Rank rank, Step step) const;
    void releaseAll();
    /// Lets all ranks stop before the same step, where the next world begins.
    void gather() { gathers_ = true; }
    /// Lets the ranks come to rest until proceed(): before the same step if they need each other, and
    /// otherwise each before its next one.
    void settle(bool together);
    void proceed();

    struct Grant {
        Step upTo;
        bool end = false;
    };
    /// What to send to the rank now; none if there is nothing new.
    std::optional<Grant> next(Rank rank);

    /// Whether all ranks that still train wait.
    bool allWait() const;
    /// The step before which all ranks wait; none if any rank trains or waits elsewhere.
    std::optional<Step> commonBorder() const;

  private:
    static constexpr std::int32_t kNever = std::numeric_limits<std::int32_t>::max();
    struct Progress {
        std::int32_t reported;  ///< last step ended or skipped
        std::int32_t granted;   ///< last step it may begin
        std::int32_t sent;      ///< the same, as far as it was sent
        std::optional<std::int32_t> waitsBefore;
        Nanoseconds ended{0};
        bool left = false, over = false;
        double stepSeconds = 0;  ///< of its last step, on the real clock; 0 if unknown
        std::int32_t stopsBefore = kNever, restsAfter = kNever;
    };
    std::int32_t ahead(const Progress& rank) const;

    RunControl& control_;
    const std::int64_t planned_, meetEvery_;
    const std::int32_t first_, underWay_;
    const double slowMotion_;
    std::int64_t met_;
    bool gathers_ = false;
    std::optional<std::int32_t> held_;
    double stepSeconds_ = 0;  ///< a running mean
    std::vector<Progress> ranks_;
};

}  // namespace rondo
