#pragma once

#include "engine/algorithms/ports/algorithm.h"
#include "engine/comm/collectives/collective_plan.h"

namespace rondo {

/// Synchronous data parallelism: each rank computes the gradient of its slice, an all-reduce sums the
/// gradients, and every rank applies the same update. Up to rounding, it equals one worker with the global
/// batch.
///
/// With overlap, buckets are all-reduced while the backward pass still computes earlier layers, as in PyTorch
/// DDP (Li et al. 2020). Without it, all gradients form one bucket. The settings choose the collective, or
/// the α-β model does for each bucket. A straggler or a failed rank holds up all the others.
///
/// Batch normalisation works as in DDP: each rank normalises with the statistics of its own slice, and all
/// ranks adopt rank 0's running statistics. The result then depends on the number of ranks.
class AllReduce final : public DataParallelAlgorithm {
  public:
    AllReduce(const AllReduceAlgorithm& spec, const RunSpec& run)
        : spec_(spec),
          workers_(static_cast<int>(run.workers)),
          plan_(spec.collective, run.cluster, workers_) {}
    void train(DataParallelWorker& worker) const override;

  private:
    void sum(DataParallelWorker& worker, Communicator& comm, Values values, Bucket bucket) const;
    AllReduceAlgorithm spec_;
    int workers_;
    CollectivePlan plan_;
};

}  // namespace rondo
