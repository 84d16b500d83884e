#pragma once

#include <cstdint>

#include "engine/algorithms/ports/algorithm.h"

namespace rondo {

/// Local SGD (Stich 2019) and DiLoCo (Douillard et al. 2023). Each worker makes H steps with its own
/// optimiser. After steps H, 2H, … a ring all-reduce sums how far the workers have moved, the outer optimiser
/// (outer_optimizer.h) updates the shared weights, and all workers continue from those. The traffic is that
/// of data parallelism divided by H. The state of the inner optimisers is never exchanged.
///
/// Between synchronisations the run's model is the mean of the workers' weights. The same holds at the end:
/// there is no extra synchronisation, so a run that is resumed equals one that was never stopped.
///
/// Local gradients are weighted by the worker's part of the global batch. With H = 1, plain averaging and
/// inner SGD, the result is therefore that of data parallelism even if the workers' batches differ in size.
class LocalSgd final : public DataParallelAlgorithm {
  public:
    explicit LocalSgd(std::int64_t period) : period_(period) {}
    void train(DataParallelWorker& worker) const override;

  private:
    std::int64_t period_;
};

}  // namespace rondo
