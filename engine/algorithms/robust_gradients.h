#pragma once

#include <vector>

#include "engine/algorithms/ports/server.h"
#include "engine/algorithms/server_clock.h"
#include "engine/algorithms/updates/update_pipeline.h"

namespace rondo {

/// Robust aggregation on a synchronous parameter server. Normally workers weight their gradients so that the
/// sum is the batch mean. A robust rule compares them, so each worker sends the gradient of its own mean
/// loss.
class RobustGradients {
  public:
    explicit RobustGradients(const RunSpec& spec);
    /// False if the server simply sums the gradients.
    bool enabled() const { return enabled_; }
    /// Aggregates the gradients of one step and reports the rejected ones to `server`. Every defence rejects
    /// gradients with NaN or infinity. Returns zeros if no gradient is usable.
    std::vector<float> aggregate(ServerClock::Update& update, std::int64_t step,
                                 const UpdatePipeline& pipeline, Server& server) const;

  private:
    const DefenceSpec defence_;
    const AssumedAttackersSpec suspicion_;
    const bool enabled_;
};

}  // namespace rondo
