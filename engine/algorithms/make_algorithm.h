#pragma once

#include <memory>
#include <variant>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/model_parallel.h"
#include "engine/algorithms/ports/algorithm.h"
#include "engine/algorithms/zero.h"

namespace rondo {

/// One alternative for each role of a worker.
using Algorithm = std::variant<std::unique_ptr<DataParallelAlgorithm>, ModelParallel, Federated, Zero>;

/// The algorithm of a training run, for its number of workers and its cluster.
Algorithm makeAlgorithm(const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
