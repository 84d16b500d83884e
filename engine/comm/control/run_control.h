#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <limits>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/base/ids.h"
#include "engine/comm/control/save_plan.h"
#include "engine/events/event.h"

namespace rondo {

/// Sees the ranks of a run while they don't compute. It changes nothing that they work with and throws
/// nothing; what it takes is time of the run.
class BorderVisitor {
  public:
    virtual ~BorderVisitor() = default;
    /// The rank is about to begin `step`. Called again after each command that finds it waiting there.
    /// Thread: its compute lane.
    virtual void atBorder(Rank rank, Step step) = 0;
    /// After a command that finds virtual time frozen or slowed down, between two events. Ranks may be in the
    /// middle of a step. Thread: that of all ranks.
    virtual void atStandstill() = 0;
};

/// Pause, step, speed and stop of a run, at step borders. Ranks that go in lock-step share them: a rank never
/// waits here while another waits for it in a collective. Independent ranks have borders of their own.
/// Commands come from any thread and return at once; ranks ask at each border.
class RunControl {
  public:
    explicit RunControl(int workers, bool virtualTime);
    /// Ranks are in lock-step unless this says, before the first step, that none waits for another.
    void makeIndependent();
    /// Independent ranks may begin this many more steps in total. Empty for no limit.
    void shareSteps(std::optional<std::int64_t> steps);
    std::optional<std::int64_t> sharedStepsLeft() const;
    /// Counts a step that a rank has begun without asking, as it does in a replay.
    void spendSharedStep();

    // Commands.
    void pause();  ///< virtual: time freezes at once; elsewhere: at the next border
    /// Pauses once, when the ranks have completed `steps` steps, or at the next border if they are past that.
    /// Pausing and resuming before then don't change it.
    void pauseAfter(std::int32_t steps);
    void resume();
    void stepOnce();  ///< one step more on every rank, then pause
    void stop();      ///< every rank ends at the next border
    /// The same without hurry: a condition of the run is met. Pauses and speed stay as they are.
    void endAtNextBorder();
    void setSpeed(double factor);  ///< virtual seconds per wall second; 0 = no limit
    /// The run's state goes to that file, as it is at the next border that all ranks share, or that the
    /// furthest of independent ranks reaches. A request before the run begins waits for it. False: the run is
    /// over.
    bool saveCheckpoint(std::string file);

    /// Tells `listener` the present state, Paused, Running or Stopping, and then what each command makes of
    /// it, on the commanding thread. Once this returns, the listener before is never called again.
    void listen(std::function<void(RunState)> listener);
    /// Makes a fault strike now: calls the listener of listenToFaults, on the calling thread. Without a
    /// listener, the fault waits for one, or for takeFaults().
    void inject(const FaultSpec& fault);
    /// Once this returns, the listener before is never called again.
    void listenToFaults(std::function<void(const FaultSpec&)> listener);
    std::vector<FaultSpec> takeFaults();
    /// Asks a run on processes or machines to start the lost worker at this place again, or to add a new one.
    void requestWorker(std::optional<std::int64_t> place);
    std::vector<std::optional<std::int64_t>> takeWorkerRequests();
    /// Lets a class start without the last few machines that are receiving the data.
    void skipDownloads() { skipsDownloads_ = true; }
    bool skipsDownloads() const { return skipsDownloads_; }

    // Checkpoints. The code that leads the run calls one of the first two, once, and `stopSaving` before it
    // ends.
    /// Workers in lock-step that begin at `first` are asked for their states: `give` is called for each save
    /// and worker, on its lane, before the worker crosses the border or ends there.
    void saveAtBorders(Step first, std::int64_t every, std::string file,
                       std::function<void(Rank, const Save&)> give);
    /// A worker that has given its state waits at the border until saved(). For workers that share no border
    /// in real time; independent ones wait at borders of their own.
    void holdForSaves();
    /// True if a checkpoint has been requested or begun, and is not complete.
    bool owesSave() const;
    /// `onRequest` is called with each file at once, on the commanding thread.
    void listenToSaves(std::function<void(const std::string& file)> onRequest);
    /// All workers have given their states.
    void saved(const Save& save);
    /// The checkpoints that not all workers have come to.
    std::vector<Save> stopSaving();

    /// Asked to stop once stop() was called: for work before the first step.
    std::stop_token stopToken() const { return stop_.get_token(); }

    /// Null: none. To be changed only while no rank runs.
    void showBorders(BorderVisitor* visitor) { visitor_.store(visitor, std::memory_order_release); }
    BorderVisitor* visitor() const { return visitor_.load(std::memory_order_acquire); }

    // Ranks.
    enum class Gate { Open, Closed, End };
    /// Asks to cross the border before `step`; Open also notes that the rank has crossed it.
    Gate tryEnter(Rank rank, Step step);
    /// Blocks the thread until a command changes something after `seen`.
    void waitForCommand(std::uint64_t seen);
    /// The same until `due` at most; false when nothing was commanded until then.
    bool waitForCommandUntil(std::uint64_t seen, std::chrono::steady_clock::time_point due);
    std::uint64_t commands() const { return commands_.load(std::memory_order_acquire); }
    void wakeAll();  ///< counts as a command: used to end waits on cancel
    /// The run goes on with so many ranks, which have all crossed the border before `next` − 1 and no other;
    /// what was commanded still holds. Checkpoints that not all had come to are made there.
    void beginWorld(int workers, Step next);
    /// Calls `wake` after every command, on the commanding thread: for a caller that can't block in
    /// waitForCommand. Once this returns, the one before is never called again.
    void wakeOnCommand(std::function<void()> wake);

    bool paused() const;
    bool frozen() const { return frozen_.load(std::memory_order_acquire); }
    double speed() const { return speed_.load(std::memory_order_relaxed); }

  private:
    static constexpr std::int32_t kNever = std::numeric_limits<std::int32_t>::max();
    std::int32_t nextBorder(std::size_t rank) const;                      // mutex held
    void request(std::string file);                                       // mutex held
    void limit(std::vector<std::int32_t>& at, std::int32_t further = 0);  // mutex held
    bool pauses() const;                                                  // mutex held
    void announce(RunState becomes);                                      // mutex held
    void announce();                                                      // mutex held

    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<std::int32_t> crossed_;           // per rank: the latest border it has crossed, −1 = none
    std::vector<std::int32_t> pauseAt_, stopAt_;  // per rank: the border that is closed
    std::int32_t scheduledPause_ = kNever;
    std::optional<std::int64_t> sharedSteps_;
    bool independent_ = false, holds_ = false;
    const bool virtualTime_;
    std::atomic<bool> frozen_ = false, skipsDownloads_ = false;
    std::atomic<double> speed_ = 0;
    std::atomic<std::uint64_t> commands_ = 0;
    std::function<void(RunState)> listener_;
    std::function<void()> wake_;
    std::atomic<BorderVisitor*> visitor_ = nullptr;
    std::optional<SavePlan> saves_;
    std::function<void(Rank, const Save&)> give_;
    std::function<void(const std::string&)> onRequest_;
    std::vector<std::string> early_;  ///< files requested before the run has begun
    bool savingOver_ = false;
    std::mutex faultMutex_;
    std::function<void(const FaultSpec&)> faultListener_;
    std::vector<FaultSpec> waitingFaults_;
    std::vector<std::optional<std::int64_t>> workerRequests_;
    std::stop_source stop_;
};

}  // namespace rondo
