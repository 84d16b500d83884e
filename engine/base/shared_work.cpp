#include "engine/base/shared_work.h"

#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/platform/cores.h"
#include "engine/base/platform/priority.h"
#include "engine/base/scope_exit.h"

namespace rondo {

namespace {

/// A thread that waits helps only with its tasks of the present depth. shareWork() opens one level for its
/// helpers and another for its items, so that unrelated work never begins in the middle of an item.
thread_local int shareDepth = 0;

auto deeperShare() {
    ++shareDepth;
    return ScopeExit([] { --shareDepth; });
}

}  // namespace

class SharedTask::Pool {
  public:
    /// It is never destroyed, so that no exit waits for its threads. A forked process begins with a new one.
    /// Threads inherit their priority and cannot raise it, so those with a low one have a pool of their own.
    static Pool& instance() {
        static Pool* pools = [] {
            ::pthread_atfork(nullptr, nullptr, [] { pools = new Pool[2]; });
            return new Pool[2];
        }();
        thread_local const bool isLow = platform::hasLowPriority();
        return pools[isLow ? 1 : 0];
    }

    /// A single task is left to its owner, which would otherwise only wait for another thread to do it.
    void add(SharedTask& task) {
        const std::lock_guard lock(mutex_);
        queued_.push_back(&task);
        maxBusy_ = platform::usableCores() - std::max(1, busyOwners_);
        wakeThreads(std::ssize(queued_) - 1);
    }

    void countOwners(int change) {
        const std::lock_guard lock(mutex_);
        busyOwners_ += change;
    }

    void wait(SharedTask& task) {
        std::unique_lock lock(mutex_);
        while (task.state_ != State::Done) {
            const auto next = task.state_ == State::Queued ? std::ranges::find(queued_, &task)
                                                           : std::ranges::find_if(queued_, isOwn);
            if (next == queued_.end())
                done_.wait(lock);
            else
                runAsOwner(next, lock);
        }
    }

    void waitForAll() {
        std::unique_lock lock(mutex_);
        for (;;) {
            if (const auto next = std::ranges::find_if(queued_, isOwn); next != queued_.end())
                runAsOwner(next, lock);
            else if (std::ranges::any_of(running_, isOwn))
                done_.wait(lock);
            else
                return;
        }
    }

  private:
    using Queue = std::deque<SharedTask*>;

    static bool isOwn(const SharedTask* task) {
        return task->owner_ == std::this_thread::get_id() && task->depth_ == shareDepth;
    }

    void wakeThreads(std::ptrdiff_t tasks) {
        const std::ptrdiff_t wanted = std::min<std::ptrdiff_t>(maxBusy_, busy_ + tasks);
        try {
            for (; threads_ < wanted; ++threads_) std::thread([this] { serve(); }).detach();
        } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): the owners do the work then
        }
        for (std::ptrdiff_t awake = busy_; awake < wanted; ++awake) wake_.notify_one();
    }

    void runAsOwner(const Queue::iterator& place, std::unique_lock<std::mutex>& lock) {
        wakeThreads(std::ssize(queued_) - 1);
        run(place, lock);
    }

    void serve() {
        std::unique_lock lock(mutex_);
        for (;;) {
            wake_.wait(lock, [this] { return !queued_.empty() && busy_ < maxBusy_; });
            ++busy_;
            run(queued_.begin(), lock);
            --busy_;
        }
    }

    void run(const Queue::iterator& place, std::unique_lock<std::mutex>& lock) {
        SharedTask& task = **place;
        queued_.erase(place);
        task.state_ = State::Running;
        running_.push_back(&task);
        lock.unlock();
        try {
            task.work_();
        } catch (...) {
            task.failure_ = std::current_exception();
        }
        lock.lock();
        std::erase(running_, &task);
        task.state_ = State::Done;
        done_.notify_all();
    }

    std::mutex mutex_;
    std::condition_variable wake_, done_;
    Queue queued_;
    std::vector<SharedTask*> running_;
    int threads_ = 0, busy_ = 0, maxBusy_ = 0, busyOwners_ = 0;
};

SharedTask::SharedTask(FunctionRef<void()> work) : work_(work), depth_(shareDepth) {
    Pool::instance().add(*this);
}

SharedTask::~SharedTask() {
    Pool::instance().wait(*this);
}

void SharedTask::finish() {
    Pool::instance().wait(*this);
    if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
}

void SharedTask::finishAll() {
    Pool::instance().waitForAll();
}

BusyCore::BusyCore() {
    SharedTask::Pool::instance().countOwners(1);
}

BusyCore::~BusyCore() {
    SharedTask::Pool::instance().countOwners(-1);
}

void shareWork(std::size_t count, int threads, FunctionRef<void(std::size_t)> task) {
    std::atomic<std::size_t> next = 0;
    std::mutex mutex;  // guards the next two
    std::size_t failed = count;
    std::exception_ptr failure;
    const auto work = [&] {
        const auto level = deeperShare();
        for (std::size_t i = next++; i < count; i = next++) {
            try {
                task(i);
            } catch (...) {
                const std::lock_guard lock(mutex);
                if (i < failed) failed = i, failure = std::current_exception();
                next = count;  // lower numbers are already under way
            }
        }
    };
    if (threads < 2 || count < 2) {
        work();
    } else {
        const auto level = deeperShare();
        std::deque<SharedTask> shares;
        for (int i = 0; i < threads && static_cast<std::size_t>(i) < count; ++i) shares.emplace_back(work);
    }
    if (failure) std::rethrow_exception(failure);
}

void inParallel(std::size_t count, double seconds, FunctionRef<void(std::size_t)> task) {
    constexpr double kWorthAThread = 0.0005;
    const double cores = platform::usableCores();
    shareWork(count, static_cast<int>(std::clamp(seconds / kWorthAThread, 1.0, cores)), task);
}

}  // namespace rondo
