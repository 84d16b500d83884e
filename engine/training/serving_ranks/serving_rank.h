#pragma once

#include <atomic>
#include <optional>

#include "engine/training/messages/rank_gate.h"
#include "engine/training/messages/rank_messages.h"
#include "engine/training/serving_ranks/batch_queue.h"
#include "engine/training/serving_ranks/serving_stage.h"

namespace rondo {

/// A rank in its own process that serves a remote dispatcher, as a whole replica or as one model-parallel
/// part.
///
/// Thread: the rank's for `run` and `figures`, any for the rest.
class ServingRank {
  public:
    explicit ServingRank(RankGate& gate) : gate_(gate) {}
    /// Reports that it is ready, then serves until cancel(). Throws CommError if it loses a peer, and
    /// BadInput if a request does not fit the model. The arguments must outlive this object.
    void run(Runtime& runtime, EventSink& sink, const BeginWorld& order, const RunSpec& spec,
             const ModelPlan& model, std::span<const float> weights);

    void take(InferenceRequest request);
    void take(const StallInference& order);
    void cancel() { queue_.close(); }
    /// Only needed under model parallelism; the coordinator derives a whole replica's metrics from its
    /// responses.
    RankFigures figures() const;

  private:
    struct QueuedRequest {
        InferenceRequest request;
        Nanoseconds arrived{0};
    };
    void infer(QueuedRequest queued, const SampleShape& shape, std::int64_t maxBatch);

    RankGate& gate_;
    std::atomic<Picoseconds::rep> stalledUntil_ = 0;
    std::optional<ServingStage> stage_;
    BatchQueue<QueuedRequest> queue_;
};

}  // namespace rondo
