#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/ids.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/control/run_control.h"
#include "engine/comm/links.h"
#include "engine/data/dataset.h"
#include "engine/events/event_sink.h"
#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A batch of requests, numbered from 0. Request r uses test sample r modulo the size of the test set.
struct RequestBatch {
    std::int64_t number = 0;  ///< unique, even if its requests are retries
    std::vector<std::int32_t> requests;
};

/// What a replica reports to the dispatcher.
struct ReplicaEvent {
    enum class Kind {
        Completed,  ///< the response to `batch`
        Failed,     ///< its machine is gone, and its pending batches are lost
        Ready       ///< another machine has replaced the failed one
    } kind = Kind::Completed;
    int replica = 0;
    // The other fields describe a completed batch.
    std::int64_t batch = 0;
    /// Per request, in batch order: 1 for a correct prediction, otherwise 0; for a sequence, the fraction of
    /// correct positions. Empty for a shape-only model.
    std::vector<float> accuracy;
    /// When the batch arrived, when the first worker began to compute it, and when the last one finished.
    Picoseconds arrived{0}, began{0}, ended{0};
    Picoseconds computed{0};          ///< summed over the replica's workers
    std::optional<Picoseconds> back;  ///< when the response reached the dispatcher; empty means now
};

/// Totals of one worker, or of the dispatcher, over the whole run.
struct ServingRankFigures {
    std::array<double, kBuiltInPhases> phaseSeconds{};
    std::map<Rank, LinkTraffic> sentTo;
    std::optional<double> transferSeconds = 0;  ///< as in RankFigures
};

/// The replicas as the dispatcher sees them, whether simulated, on threads or remote. A replica serves a
/// whole request: it is one worker, a pipeline, or a tensor-parallel group. All replicas start ready. The
/// dispatcher models autoscaling, start-up delays and configured failures by not using a replica for a while.
///
/// Replicas publish their workers' spans and messages (with the batch number as `step`).
///
/// Thread: the dispatcher's.
class Replicas {
  public:
    virtual ~Replicas() = default;
    virtual int count() const = 0;
    /// Batches in flight per replica: one per pipeline stage, plus one so that the next is already waiting.
    virtual int batchesAtOnce() const = 0;
    /// How much more work a replica may have queued, so that dispatch overhead does not starve it of short
    /// batches.
    virtual Picoseconds ahead() const { return Picoseconds{0}; }
    virtual Picoseconds now() const = 0;  ///< run time; it stands still while the run is paused

    /// Waits while RunControl keeps the border before this step closed (tryEnter of rank 0). A step is a
    /// batch that is sent. False: the run is to end.
    virtual bool enterStep(Step step) = 0;
    /// Sends a batch without waiting for the response. A replica responds in the order of submission.
    virtual void submit(int replica, RequestBatch batch) = 0;
    /// Discards the replica's pending batches. The dispatcher ignores responses that still arrive.
    virtual void drop(int replica) = 0;
    /// Keeps a worker from starting any computation before `until`.
    virtual void stall(Rank worker, Picoseconds until) = 0;
    /// Waits for the next event. Returns nothing once `until` is reached or the run is stopping.
    virtual std::optional<ReplicaEvent> next(Picoseconds until) = 0;
    /// True while a replacement for a failed machine is still expected.
    virtual bool mayReturn() const { return false; }

    /// Shuts the replicas down and returns the metrics of each worker, then of the dispatcher. Call it once.
    virtual std::vector<ServingRankFigures> figures() = 0;
};

/// What replicas are made of. All of it outlives them.
struct ServingInputs {
    const RunSpec& spec;
    const Dataset& data;
    const ModelPlan& model;
    std::span<const float> weights;  ///< of the whole model; empty where they are modelled
    RunControl& control;
    /// Numbers events by their rank: only rank and time of their stamps are to be filled in. Any thread.
    EventSink& sink;
    /// Says how much slower a worker computes (`slowness`), and which links are slow or cut. The dispatcher
    /// asks for all other faults.
    const FaultPlan& faults;
};

}  // namespace rondo
