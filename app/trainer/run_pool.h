#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include "app/trainer/data_cache.h"
#include "app/trainer/ordered_run.h"

namespace rondo::cli {

/// Makes every set of runs, for the terminal and for the window. Runs begin in their order. Simulated ones
/// share the cores as far as the free memory allows, and a run in real time or on a GPU has the computer to
/// itself.
///
/// Thread: any.
class RunPool {
  public:
    /// Its functions are called on a run's thread, and may be called for several runs at once.
    struct Listener {
        std::function<void(std::int64_t id)> onBegin;
        /// Once for each order. The result is empty if it was cancelled before it began.
        std::function<void(std::int64_t id, std::optional<OrderResult>)> onEnd;
    };
    /// With `givesWay`, simulated runs have a lower priority than other programs.
    RunPool(Listener listener, bool givesWay);
    /// Cancels all runs, and waits for those that have begun.
    ~RunPool();

    /// `device: auto` stays on the CPU unless `mayTakeGpu`.
    void add(std::int64_t id, RunOrder order, bool mayTakeGpu);
    void cancel(std::int64_t id);
    /// Also cancels those that are added later.
    void cancelAll();
    void waitForAll();

  private:
    struct Waiting {
        std::int64_t id = 0;
        RunOrder order;
        DeviceChoice device;
        bool takesTurns = false;
        double bytes = 0;  ///< to reserve
    };
    void serve(bool inRealTime);
    bool mayBegin(bool inRealTime);
    OrderResult make(OrderedRun& run);

    const Listener listener_;
    const bool givesWay_;
    DataCache data_;
    GpuRunner gpu_;  ///< used by the thread of the runs that take turns
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<Waiting> waiting_;
    std::map<std::int64_t, OrderedRun*> running_;
    bool isTaken_ = false;  ///< by a run in real time
    bool isCancelled_ = false, isClosing_ = false;
    double freeBytes_ = 0;  ///< when no run was under way, less what the present ones have reserved
    std::vector<std::jthread> threads_;
};

}  // namespace rondo::cli
