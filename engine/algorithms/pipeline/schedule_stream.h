#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/algorithms/pipeline/schedule.h"

namespace rondo {

/// An operation in a run of many batches; micro-batches are numbered within their batch.
struct StreamOp {
    PipelineOp op;
    std::int64_t batch = 0;
    bool thenUpdate = false;  ///< it completes the stage's gradients for an update
    bool operator==(const StreamOp&) const = default;
};

/// The operations of one stage through a whole run: its list repeated for each batch. Without flushes
/// (pipedream, pipedream_2bw): p−s−1 forward passes, then forward and backward in turn through all batches,
/// then the remaining backward passes.
///
/// The bubble of a step if steps follow each other, as bubbleOf() defines it and the simulation measures it
/// (tst_pipeline_steps):
///   - vanilla, gpipe, 1f1b, interleaved: the same as in a single step, whatever the stages' times. The first
///     stage has the longest step, and its last backward pass waits for all others.
///   - zb_h1, zb_h2: the same if stages are equal (zb_h2 has no bubble within a step if m ≥ 2p−1, F = B = W
///     and messages take no time). Stages continue without waiting for each other, so each lags by the same
///     time in every step. A barrier would add that lag to every step; here it counts once in a run. Behind a
///     slow stage, the lead from zb_h2's early forward passes lasts for a step or two. After that all stages
///     wait for it within their steps, and the bubble is larger than in a single step.
///   - pipedream, pipedream_2bw: the pipeline fills once and drains once, (p−1)/(k·m + p−1) for k batches
///     with equal stages, and there is no bubble in between.
class StageStream {
  public:
    /// For runs whose end isn't known in advance.
    static constexpr std::int64_t kManyBatches = std::int64_t{1} << 40;
    /// `schedule` outlives the stream.
    StageStream(const PipelineSchedule& schedule, int stage, std::int64_t batches = kManyBatches);
    std::optional<StreamOp> next();
    /// The run ends before batch `batch`, whose first operation was the last one returned: only batches in
    /// progress are completed.
    void endBefore(std::int64_t batch) { batches_ = batch; }

  private:
    std::optional<StreamOp> nextOfList();
    std::optional<StreamOp> nextInTurn();

    const PipelineSchedule& schedule_;
    const int stage_;
    std::int64_t batches_;
    const std::int64_t gradientsAnUpdate_;
    std::int64_t gradients_ = 0;
    std::int64_t batch_ = 0;
    std::size_t place_ = 0;                      // index in the list
    std::int64_t forwards_ = 0, backwards_ = 0;  // number done, without flushes
};

/// All batches as one schedule, whose micro-batches are numbered from the first batch to the last.
PipelineSchedule repeated(const PipelineSchedule& schedule, int batches);

/// Number of a stage's chunks that aren't frozen.
int learningChunks(const PipelineSchedule& schedule, int stage);

/// The version of the weights, in updates, that a micro-batch uses on a stage for both its passes. `batch`
/// and `microBatch` count from 0. Stashed: max(0, b − (p−s−1)) for the b-th micro-batch of the run; buffered:
/// max(0, batch − 1); else the batch.
std::int64_t weightVersion(const PipelineSchedule& schedule, int stage, std::int64_t batch, int microBatch);

/// By how many updates these weights are older than without a pipeline: stashed p−s−1 once the pipeline is
/// full, buffered 1 from the second batch on, else 0.
std::int64_t weightDelay(const PipelineSchedule& schedule, int stage, std::int64_t batch, int microBatch);

/// The largest delay, which every micro-batch has once the pipeline is full.
inline std::int64_t maxWeightDelay(const PipelineSchedule& schedule, int stage) {
    return weightDelay(schedule, stage, schedule.stageCount(), 0);
}

/// The most versions of its weights that a stage keeps in a run of `batches`: the latest, and those that
/// micro-batches in progress still need. Stashed p−s, buffered 2, else 1.
int weightVersions(const PipelineSchedule& schedule, int stage, std::int64_t batches);

}  // namespace rondo
