#pragma once

#include <cmath>
#include <functional>

#include "engine/comm/virtual_time/scheduler.h"
#include "engine/jobs/jobs_plan.h"

namespace rondo {

inline Nanoseconds roundedToNanoseconds(double seconds) {
    constexpr double kLimit = 4.5e18;  // beyond any cluster's time, yet safe to add to it
    return Nanoseconds{std::llround(std::min(seconds * 1e9, kLimit))};
}

/// The event scheduler of a cluster, with times in nanoseconds. Messages need the scheduler's picoseconds,
/// which last 50 days. If no job sends any, a tick of the scheduler stands for a nanosecond instead, so
/// traces of many months fit.
class ClusterClock {
  public:
    explicit ClusterClock(bool hasMessages) : ticksPerNanosecond_(hasMessages ? 1000 : 1) {}

    Scheduler& scheduler() { return scheduler_; }
    Nanoseconds now() const {
        const std::int64_t ticks = scheduler_.now().count();
        return Nanoseconds{ticksPerNanosecond_ == 1 ? ticks : ticks / 1000};
    }
    Nanoseconds limit() const { return Nanoseconds{kLongestRun.count() / ticksPerNanosecond_}; }
    /// Throws BadInput if `time` is beyond limit().
    void callAt(Nanoseconds time, std::int32_t tie, Scheduler::Target& target, std::uint32_t argument);

  private:
    Scheduler scheduler_;
    const std::int64_t ticksPerNanosecond_;
};

/// True if a job is a run, or can migrate with a state to transfer.
bool sendsMessages(const JobsPlan& plan);

/// Calls a function at a time that can change. Postponing it adds no event, so a job that is preempted
/// millions of times leaves none behind. It must outlive the scheduler's run.
class ClusterTimer final : private Scheduler::Target {
  public:
    /// The order of timers that are due at the same time. All come after the ranks of runs.
    enum class Order : std::int32_t {
        Work = Scheduler::kAfterFibers + 1,
        Job,
        Failure,
        Arrival,
        Decision,
        Move
    };

    ClusterTimer(ClusterClock& clock, Order order, std::function<void()> call)
        : clock_(clock), order_(order), call_(std::move(call)) {}
    virtual ~ClusterTimer() = default;
    ClusterTimer(const ClusterTimer&) = delete;
    ClusterTimer& operator=(const ClusterTimer&) = delete;

    void set(Nanoseconds due);
    /// The same, unless it is already due earlier.
    void advanceTo(Nanoseconds due) { set(std::min(due, due_)); }
    void clear() { due_ = kNever; }

  private:
    static constexpr Nanoseconds kNever = Nanoseconds::max();
    void happen(std::uint32_t event) override;

    ClusterClock& clock_;
    const Order order_;
    std::uint32_t event_ = 0;  ///< the only scheduled event that counts
    Nanoseconds due_ = kNever, scheduled_ = kNever;
    const std::function<void()> call_;
};

}  // namespace rondo
