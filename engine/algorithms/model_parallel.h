#pragma once

#include <optional>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/ports/stage.h"
#include "engine/algorithms/stage_clipping.h"
#include "engine/model/bucket_plan.h"
#include "engine/model/running_statistics.h"

namespace rondo {

/// Pipeline parallelism (GPipe, Huang et al. 2019; PipeDream, Narayanan et al. 2019; 2BW and 1F1B with a
/// flush, or PipeDream-Flush, Narayanan et al. 2021; zero bubble, Qi et al. 2023), tensor parallelism
/// (Megatron-LM, Shoeybi et al. 2019), and data-parallel replicas of both.
///
/// For each micro-batch, activations cross each stage boundary forward and their gradients backward. Tensor
/// ranks need one all-reduce per pair of split layers and pass. Replicas all-reduce their gradients before
/// each update, and only these may be compressed. Without compression, every schedule with a flush gives the
/// same weights as the unsplit model. There is no barrier between steps, unless gradients are clipped.
class ModelParallel {
  public:
    /// Throws BadInput as planStages does.
    ModelParallel(const RunSpec& spec, const ModelPlan& model);
    void train(PipelineWorker& worker) const;
    const StagePlan& plan() const { return plan_; }
    /// The buckets of a rank's compressor; empty without compression.
    const std::vector<BucketRange>& compressedBuckets(Rank rank) const;

  private:
    void trainBatchByBatch(PipelineWorker& worker) const;
    void trainWithoutFlush(PipelineWorker& worker) const;
    void sumOverReplicas(PipelineWorker& worker, Step step) const;
    StagePlan plan_;
    std::vector<std::vector<BucketRange>> compressedBuckets_;  ///< by stage
    std::vector<RunningStatistics> statistics_;                ///< by stage
    std::optional<StageClipping> clipping_;
};

}  // namespace rondo
