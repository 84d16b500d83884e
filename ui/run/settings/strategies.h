#pragma once

#include "engine/model/resolved_run.h"

namespace rondo::ui {

/// What the form offers first: the kinds of AlgorithmSpec in their order, and inference serving.
enum class Strategy {
    Single,
    AllReduce,
    ParameterServer,
    Gossip,
    MapReduce,
    Pipeline,
    Tensor,
    Hybrid,
    Federated,
    FedSgd,
    Zero,
    LocalSgd,
    LargeModel,
    Serving
};
Strategy strategyOf(const RunSpec& spec);

/// The algorithm with which a training strategy starts. It keeps the stages or clients that `now` has.
AlgorithmSpec algorithmFor(Strategy strategy, const RunSpec& now);

/// A new experiment: a simulated ring all-reduce that trains in seconds, and that suits every strategy.
RunSpec newExperiment();

}  // namespace rondo::ui
