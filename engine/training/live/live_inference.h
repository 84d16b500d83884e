#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "engine/events/event_sink.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/live/live_model.h"
#include "engine/training/messages/control_commands.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

/// Runs the current model for the window: predictions (ModelAnswered) and evaluations on the test set
/// (ModelExamined), each on its own thread. A request waits at most 20 ms for fresher weights; only
/// per-worker models may respond later. Without a run, the model comes from `model.start_from` in the latest
/// settings.
///
/// Thread: any.
class LiveInference {
  public:
    /// Both arguments must outlive this object.
    LiveInference(LiveModel& live, EventSink& sink);
    ~LiveInference();
    /// Replaces any request that is still queued.
    void predict(AskModel request);
    void evaluate();

  private:
    /// Rebuilds its replica only when the snapshot changes. Thread: one.
    class ReplicaCache {
      public:
        const Replica& load(const ModelPlan& plan, const LiveModel::SnapshotPtr& snapshot);

      private:
        LiveModel::SnapshotPtr snapshot_;
        std::unique_ptr<Replica> replica_;
    };
    struct PendingRequest {
        AskModel request;
        LiveModel::State model;
        std::vector<Rank> ranks;  ///< yet to respond; kNone is the global model
        LiveModel::Clock::time_point freshUntil, deadline;
        bool responded = false;  ///< at least one rank has
    };
    void predictionLoop(const std::stop_token& stop);
    void evaluationLoop(const std::stop_token& stop);
    PendingRequest makePending(AskModel request);
    /// Returns true when the request is complete.
    bool respond(PendingRequest& pending);
    void respondWith(const PendingRequest& pending, Rank rank, const LiveModel::SnapshotPtr& snapshot);
    /// Uses `model.start_from`, or explains why there is no model.
    void respondWithoutRun(const PendingRequest& pending);
    void publish(const PendingRequest& pending, Rank rank, std::int32_t step,
                 std::vector<float> probabilities, std::string text);
    ModelExamined evaluateTestSet(const std::stop_token& stop);

    LiveModel& live_;
    EventSink& sink_;
    std::mutex mutex_;
    std::condition_variable_any evaluationSignal_;
    std::optional<AskModel> request_;
    bool evaluationRequested_ = false;
    ReplicaCache predictionModel_, evaluationModel_;  // each used by its thread
    // The prediction thread's cache of model.start_from, and the run that it was loaded for.
    std::optional<std::uint32_t> startRun_;
    std::optional<SavedModel> startModel_;
    LiveModel::SnapshotPtr startWeights_;
    std::jthread predictionThread_, evaluationThread_;  // last: they use all other members
};

}  // namespace rondo
