#pragma once

#include <vector>

#include "engine/serving/replicas.h"

namespace rondo {

/// The faults of a run that serves: when they are due, and what has happened. Publishes FaultHappened.
class ServingFaults {
  public:
    ServingFaults(const ServingInputs& run, FaultPlan& plan);
    /// Whether the second of one has come since the last call.
    bool due(Picoseconds now);
    Picoseconds nextAt() const { return times_.empty() ? kLongestRun : times_.back(); }
    /// Those that strike a worker as it takes a batch, or when they are due.
    std::vector<FaultSpec> strike(Rank worker, Step step, Picoseconds now);
    const std::vector<FaultHappened>& happened() const { return happened_; }

  private:
    EventSink& sink_;
    FaultPlan& plan_;
    std::vector<Picoseconds> times_;  ///< latest first
    std::vector<FaultHappened> happened_;
};

}  // namespace rondo
