#pragma once

#include "engine/algorithms/ports/server.h"
#include "engine/algorithms/ports/worker.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A way to train replicas of the whole model. Stateless: one object serves all ranks at once, on threads, in
/// simulated time or over a network. Its properties are in spec/algorithm_traits.h, its costs in
/// estimate/step_cost.h and its links in topology.h.
class DataParallelAlgorithm {
  public:
    virtual ~DataParallelAlgorithm() = default;
    /// Trains on this rank until the run ends.
    virtual void train(DataParallelWorker& worker) const = 0;
    /// Runs a parameter server, if the algorithm has any, until every worker has left.
    virtual void serve(Server&) const {}
};

}  // namespace rondo
