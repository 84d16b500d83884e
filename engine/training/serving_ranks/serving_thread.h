#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "engine/serving/real_time.h"
#include "engine/serving/serving_costs.h"
#include "engine/training/serving_ranks/batch_queue.h"
#include "engine/training/serving_ranks/serving_stage.h"

namespace rondo {

/// Completed batches on their way to the dispatcher. Thread: any may add, one takes.
class ResponseQueue {
  public:
    /// Adds one worker's part of a batch; the last part completes it. Without `notify` the dispatcher is not
    /// woken, and sees the response together with a later one.
    void add(InFlightBatch& batch, InFlightBatch::Work work, bool notify);
    /// Reports that a worker has failed.
    void fail(std::exception_ptr failure);
    /// Interrupts the current or next call of take().
    void wake();
    /// Returns nothing at `due` or after wake(). Rethrows a worker's failure.
    std::optional<ReplicaEvent> take(std::chrono::steady_clock::time_point due);

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<ReplicaEvent> responses_;
    std::exception_ptr failure_;
    bool woken_ = false;
};

/// A worker thread that runs its layers on one batch after another.
///
/// Thread: all calls come from the dispatcher's.
class ServingThread {
  public:
    struct Run {
        const ServingInputs& inputs;
        const ServingCosts& costs;
        Runtime& runtime;  ///< the dispatcher's rank follows the workers'
        ResponseQueue& responses;
    };
    ServingThread(const Run& run, Rank rank, ModelPart part);
    /// Cancel the runtime first, or this may wait for a peer forever.
    ~ServingThread() { stop(); }

    void submit(std::shared_ptr<InFlightBatch> batch) { queue_.push(std::move(batch)); }
    /// Only for a whole replica: under model parallelism, other workers wait for this one's outputs.
    void dropQueued() { queue_.clear(); }
    void stall(Picoseconds until) { stalledUntil_ = until.count(); }
    void stop();
    /// Call it after stop().
    ServingRankFigures figures() const;

  private:
    void work();
    void infer(InFlightBatch& batch);

    const Run run_;
    const Rank rank_, dispatcher_;
    LinkTraffic responseTraffic_;  ///< to the dispatcher
    std::atomic<Picoseconds::rep> stalledUntil_ = 0;
    ServingStage stage_;

    BatchQueue<std::shared_ptr<InFlightBatch>> queue_;
    std::thread thread_;  ///< declared last because it uses all other members
};

}  // namespace rondo
