#include "engine/comm/rank_threads.h"

#include <utility>

#include "engine/base/pulse.h"

namespace rondo {

void InlineLane::post(std::function<void()> work) {
    waiting_.push_back(std::move(work));
}

void InlineLane::finish() {
    for (const auto& work : std::exchange(waiting_, {})) work();
}

ThreadLane::ThreadLane() : thread_([this] { serve(); }) {}

ThreadLane::~ThreadLane() {
    {
        const std::lock_guard lock(mutex_);
        closing_ = true;
    }
    changed_.notify_all();
    thread_.join();
}

void ThreadLane::post(std::function<void()> work) {
    {
        const std::lock_guard lock(mutex_);
        waiting_.emplace_back([work = std::move(work), pulse = Pulse::current()] {
            const Pulse::Scope working(pulse);
            work();
        });
    }
    changed_.notify_all();
}

void ThreadLane::finish() {
    const auto waiting = Pulse::waiting();
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return (waiting_.empty() && !busy_) || failure_; });
    if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
}

void ThreadLane::abandon() {
    std::unique_lock lock(mutex_);
    waiting_.clear();
    changed_.wait(lock, [&] { return !busy_; });
}

void ThreadLane::serve() {
    std::unique_lock lock(mutex_);
    for (;;) {
        changed_.wait(lock, [&] { return closing_ || !waiting_.empty(); });
        if (closing_) return;
        const auto work = std::move(waiting_.front());
        waiting_.pop_front();
        busy_ = true;
        lock.unlock();
        std::exception_ptr failure;
        try {
            work();
        } catch (...) {
            failure = std::current_exception();
        }
        lock.lock();
        busy_ = false;
        if (failure) {
            failure_ = failure;
            waiting_.clear();
        }
        changed_.notify_all();
    }
}

void onEveryRank(int ranks, const std::function<void(int)>& body) {
    std::mutex mutex;
    std::exception_ptr failure;
    std::vector<std::thread> threads;
    for (int rank = 0; rank < ranks; ++rank)
        threads.emplace_back([&, rank] {
            try {
                body(rank);
            } catch (...) {
                const std::lock_guard lock(mutex);
                if (!failure) failure = std::current_exception();
            }
        });
    for (auto& thread : threads) thread.join();
    if (failure) std::rethrow_exception(failure);
}

}  // namespace rondo
