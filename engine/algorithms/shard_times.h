#pragma once

#include <cstdint>
#include <vector>

#include "engine/algorithms/shard_layout.h"
#include "engine/model/accumulation.h"
#include "engine/model/cost_model.h"

namespace rondo {

/// The simulated time of each computation in one rank's step of a ZeRO run. The passes add up to exactly
/// those of plain data parallelism, and the update takes the shard's part of the time.
class ShardTimes {
  public:
    ShardTimes(const CostModel& costs, const ModelPlan& model, const ShardLayout& layout, Rank rank,
               const Accumulation& microBatches);

    Picoseconds forward(int layer, int microBatch) const {
        return microBatches_.partOf(forward_[static_cast<std::size_t>(layer)], microBatch);
    }
    Picoseconds backwardInput(int layer, int microBatch) const {
        return microBatches_.partOf(backward_[static_cast<std::size_t>(layer)].backwardInput, microBatch);
    }
    Picoseconds backwardWeight(int layer, int microBatch) const {
        return microBatches_.partOf(backward_[static_cast<std::size_t>(layer)].backwardWeight, microBatch);
    }
    Picoseconds update() const { return update_; }

  private:
    Accumulation microBatches_;
    std::vector<Picoseconds> forward_;
    std::vector<LayerTimes> backward_;
    Picoseconds update_;
};

}  // namespace rondo
