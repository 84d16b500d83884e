#pragma once

#include "engine/algorithms/ports/sharded_worker.h"
#include "engine/algorithms/shard_plan.h"

namespace rondo {

/// ZeRO (Rajbhandari et al. 2020) and FSDP (Zhao et al. 2023): data parallelism in which each rank owns and
/// updates one shard of the training state. Up to rounding, the weights equal those of an all-reduce.
///
/// Every rank executes the same ShardPlan with ring collectives. For Ψ parameters, groups of F ranks and k
/// micro-batches, a rank sends (F−1)/F of 2Ψ values in stage 1, (k+1)Ψ in stage 2 and 3kΨ in stage 3. With R
/// groups it also sends 2(R−1)/R·Ψ/F values to the others. Stateless: one object serves all ranks.
class Zero {
  public:
    Zero(const ZeroAlgorithm& algorithm, const RunSpec& run, const ModelPlan& model);
    /// Trains on this rank until the run ends.
    void train(ShardedWorker& worker) const;
    const ShardLayout& layout() const { return plan_.layout; }

  private:
    void perform(const ShardAction& action, int microBatch, ShardedWorker& worker) const;
    void allGather(int layer, ShardedWorker& worker) const;
    void reduceScatter(int layer, ShardedWorker& worker) const;
    void allReduce(int layer, ShardedWorker& worker) const;
    void update(ShardedWorker& worker) const;

    ShardPlan plan_;
    int microBatches_;
    bool clips_;
};

}  // namespace rondo
