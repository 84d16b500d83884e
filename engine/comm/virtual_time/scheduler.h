#pragma once

#include <atomic>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/clock.h"
#include "engine/comm/control/pace.h"
#include "engine/comm/control/run_control.h"
#include "engine/comm/virtual_time/fiber.h"
#include "engine/comm/virtual_time/sorted_runs.h"

namespace rondo {

using FiberId = std::uint32_t;

/// A discrete-event simulation: events happen in order of (time, tie, order of scheduling), however long the
/// real work between them takes. Nothing depends on the machine, so a run repeats bit for bit.
///
/// Thread: everything on the thread that calls run(), except for commands of RunControl: speed, pause and
/// stop.
class Scheduler {
  public:
    /// `control` may be null (no pacing, no pause). Time begins at `start`.
    explicit Scheduler(RunControl* control = nullptr, Picoseconds start = Picoseconds{0})
        : control_(control), now_(start) {}
    ~Scheduler();

    /// The lowest tie that is higher than tieOf() any fiber. Ties are below 65,536.
    static constexpr std::int32_t kAfterFibers = 0xFF00;
    static std::int32_t tieOf(FiberId fiber) { return static_cast<std::int32_t>(fiber % kAfterFibers); }

    Picoseconds now() const { return now_; }
    /// Events up to `time` ignore the speed limit.
    void hurryUntil(Picoseconds time) { hurryUntil_ = time; }
    /// Later events wait only until the present time is due, up to the next call.
    void runAhead() { aheadOf_ = now_; }
    bool runsAhead() const { return aheadOf_.has_value(); }
    bool slowed() const { return pace_.limits() && pace_.speed() < 1; }

    /// A new fiber, ready at the present time. `name` is used in deadlock messages.
    FiberId spawn(std::function<void()> body, std::string name);
    /// Runs until every fiber has returned. After an exception in one fiber it cancels the others and
    /// rethrows it. If no fiber can continue, and `onStall` wakes none, throws a Deadlock error that says
    /// what each waits for.
    void run(const std::function<void()>& onStall = {});

    // To be called from inside a fiber.
    FiberId current() const { return current_; }
    /// Continues at `time` (not before now). `tie` orders equal times: pass the rank.
    void sleepUntil(Picoseconds time, std::int32_t tie);
    /// Passed to suspend() by a rank that waits for its own communication lane.
    static constexpr std::string_view kOwnLane = "its own communication lane";
    /// Stops until wakeAt(). `waitingFor` is called only for a deadlock message. Throws Cancelled.
    void suspend(const std::function<std::string()>& waitingFor);
    /// Stops until `open()` is true, which is checked after every command of the control. Throws Cancelled.
    void parkUntil(const std::function<bool()>& open);

    // To be called from fibers and events.
    /// The suspended fiber continues at `time`. Once per suspend().
    void wakeAt(Picoseconds time, std::int32_t tie, FiberId fiber);
    /// Calls `target.happen(argument)` at `time`.
    class Target {
      public:
        virtual void happen(std::uint32_t argument) = 0;

      protected:
        ~Target() = default;
    };
    void callAt(Picoseconds time, std::int32_t tie, Target& target, std::uint32_t argument);

    /// Every fiber that is suspended, now or later, throws Cancelled. Any thread.
    void cancel();
    /// Unwinds one fiber at once, and lets the others continue. Call it from an event, not from a fiber.
    void cancel(FiberId fiber);

  private:
    struct Event {
        std::int64_t time;
        std::uint64_t tieAndOrder;  // one number to compare: the tie in the upper 16 bits
        Target* target;             // null: wake a fiber
        std::uint32_t argument;
        bool operator>(const Event& other) const {
            return time != other.time ? time > other.time : tieAndOrder > other.tieAndOrder;
        }
    };
    struct Activity {
        std::unique_ptr<Fiber> fiber;
        std::string name;
        const std::function<std::string()>* waitingFor = nullptr;
        const std::function<bool()>* parkedUntil = nullptr;
        bool cancelled = false;
    };

    void push(Picoseconds time, std::int32_t tie, Target* target, std::uint32_t argument);
    void resume(FiberId id);
    void fetchAhead() const;
    void stopCurrent();
    void waitForCommand();
    void paceTo(Picoseconds time);
    void unpark();
    void obeyCommands();
    void idle();
    void unwind();

    RunControl* control_;
    Picoseconds now_{0};
    FiberId current_ = 0;
    std::vector<Activity> activities_;
    std::vector<const char*> stoppedAt_;  // by fiber: the end of its stack while it is stopped
    SortedRuns<Event> events_;            // earliest first
    std::uint64_t order_ = 0;
    std::size_t alive_ = 0, parked_ = 0;
    std::atomic<bool> cancelled_ = false;
    std::exception_ptr failure_;

    Pace pace_;
    Picoseconds hurryUntil_{0};
    std::optional<Picoseconds> aheadOf_;
    std::uint64_t commandsSeen_ = 0;
};

}  // namespace rondo
