#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>

#include "engine/base/functions.h"

namespace rondo {

/// The batches that wait for one worker. Thread: any; only the worker calls pop().
template <class Batch>
class BatchQueue {
  public:
    void push(Batch batch) {
        {
            const std::lock_guard lock(mutex_);
            batches_.push_back(std::move(batch));
        }
        changed_.notify_one();
    }
    /// Waits for the next batch; calls `onIdle` first if none is queued. Returns nothing after close().
    std::optional<Batch> pop(FunctionRef<void()> onIdle) {
        const auto ready = [this] { return closed_ || !batches_.empty(); };
        std::unique_lock lock(mutex_);
        if (!ready()) {
            lock.unlock();
            onIdle();
            lock.lock();
        }
        changed_.wait(lock, ready);
        if (closed_) return std::nullopt;
        Batch first = std::move(batches_.front());
        batches_.pop_front();
        return first;
    }
    void clear() {
        const std::lock_guard lock(mutex_);
        batches_.clear();
    }
    void close() {
        const std::lock_guard lock(mutex_);
        closed_ = true;
        changed_.notify_one();
    }
    std::ptrdiff_t size() const {
        const std::lock_guard lock(mutex_);
        return std::ssize(batches_);
    }

  private:
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<Batch> batches_;
    bool closed_ = false;
};

}  // namespace rondo
