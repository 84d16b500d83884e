#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>

#include "engine/training/messages/rank_messages.h"

namespace rondo {

/// Where a rank in a process of its own waits for its coordinator. It also has the run's clock: the host's
/// clock, less pauses and evaluations, and divided by the slow-motion factor.
///
/// Thread: `enterStep`, `meet` and `idle` are the rank's; the others any.
class RankGate {
  public:
    using Tell = std::function<void(RankReport)>;
    /// `tell` sends to the coordinator and never blocks; `hostNow` is this machine's estimate of the host's
    /// clock.
    RankGate(Tell tell, std::function<Nanoseconds()> hostNow, const BeginWorld& world);

    /// For a run that trains. The clock then stands still until the coordinator's first AllowSteps or
    /// EvaluationOver. Call it before any other thread reads the clock.
    void useTrainingClock(double slowMotion);

    /// Called before each wait. To be set before the first step.
    void beforeWaits(std::function<void()> work) { beforeWaits_ = std::move(work); }

    /// Sends the rank's state at a border for which the coordinator has asked for it. To be set before the
    /// first step.
    void sendsStateBy(std::function<void(Step border)> send) { sendState_ = std::move(send); }

    /// Waits until the rank may begin the step; false: the run is over. Throws Cancelled once the world is
    /// over. States that the coordinator wants of that border are sent before it returns.
    bool enterStep(Step step);
    /// Reports the rank as ready and waits until the evaluation is over.
    void meet(ReadyForEvaluation meeting);
    /// Sleeps for that much run time; ends early, by an exception, with the world.
    void idle(Nanoseconds duration);

    Nanoseconds now() const;

    void take(const AllowSteps& order);
    void take(const EvaluationOver& order);
    void take(const SaveState& order);
    /// Removes and returns the next border for which a state is wanted; for servers, which never call
    /// enterStep.
    std::optional<Step> takeWanted();
    /// All waits, present and later, throw Cancelled.
    void cancel(const std::string& why);
    void tell(RankReport report) const { tell_(std::move(report)); }
    /// Postpones a report until the rank waits for its coordinator. It replaces the one that was postponed
    /// before. Thread: the rank's.
    void tellBeforeWaiting(RankReport report) { postponed_ = std::move(report); }
    void tellPostponed();

  private:
    void throwIfOver() const;  // mutex held
    /// Sends a state that is wanted of this border or an earlier one; false: there was none. Releases the
    /// mutex while it sends.
    bool sendWantedState(Step border, std::unique_lock<std::mutex>& lock);

    const Tell tell_;
    std::function<void()> beforeWaits_ = [] {};
    std::function<void(Step)> sendState_ = [](Step) {};
    const std::function<Nanoseconds()> hostNow_;
    const Nanoseconds runBegan_;
    const Step first_;
    double slowMotion_ = 1;
    std::optional<Nanoseconds> heldAt_;  ///< the run time until `started_`
    std::atomic<bool> started_ = false;
    std::atomic<Nanoseconds::rep> stoodStill_;
    mutable std::atomic<Nanoseconds::rep> latest_ = 0;  ///< time since the run began, pauses included

    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::int32_t upTo_;
    bool end_ = false, meetingOver_ = false;
    std::deque<Step> wanted_;  ///< borders for which the coordinator wants the rank's state
    std::optional<std::string> over_;
    std::optional<RankReport> postponed_;
};

}  // namespace rondo
