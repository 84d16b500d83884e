#pragma once

#include <cstddef>
#include <exception>
#include <thread>

#include "engine/base/functions.h"

namespace rondo {

/// Work that another core may do while its owner goes on. The process has one pool of threads for it, with
/// one fewer than platform::usableCores(), which sleep while there is nothing to do. Work that no thread has
/// begun is done by its owner, so tasks may start tasks.
///
/// Thread: the one that constructed it, which may run it while it waits for another of its tasks.
class SharedTask {
  public:
    /// `work` must outlive the task.
    explicit SharedTask(FunctionRef<void()> work);
    /// The work is always done, but its exception is dropped here.
    ~SharedTask();
    SharedTask(const SharedTask&) = delete;
    SharedTask& operator=(const SharedTask&) = delete;

    /// Returns once the work is done, and rethrows its exception.
    void finish();
    /// Returns once all tasks that this thread has started are done, apart from those that it started before
    /// the innermost shareWork() that it is in. Their exceptions are left for finish().
    static void finishAll();

  private:
    friend class BusyCore;
    class Pool;
    const FunctionRef<void()> work_;
    const std::thread::id owner_ = std::this_thread::get_id();
    const int depth_;  ///< of the calls of shareWork() around it
    enum class State { Queued, Running, Done } state_ = State::Queued;  ///< guarded by the pool's mutex
    std::exception_ptr failure_;
};

/// While it lives, its thread counts as one of several that each keep a core busy, so the pool takes only the
/// cores that they leave.
class BusyCore {
  public:
    BusyCore();
    ~BusyCore();
    BusyCore(const BusyCore&) = delete;
    BusyCore& operator=(const BusyCore&) = delete;
};

/// Calls `task` for each number below `count`, beginning in their order, on at most `threads` threads, the
/// calling one among them. Returns when all calls have ended. If one throws, no others begin, and the caller
/// gets the exception of the lowest number: the same one however many threads there are.
void shareWork(std::size_t count, int threads, FunctionRef<void(std::size_t)> task);

/// The same on as many threads as this work is worth. `seconds`: about how long one core would take for all
/// of it.
void inParallel(std::size_t count, double seconds, FunctionRef<void(std::size_t)> task);

}  // namespace rondo
