#pragma once

#include <memory>

#include "engine/serving/replicas.h"

namespace rondo {

/// Replicas that run in real time, with one thread per worker. All threads share `run.weights` and read the
/// samples in place. Activations and tensor-parallel all-reduces go over the local network.
///
/// next() rethrows a worker's failure.
std::unique_ptr<Replicas> makeThreadReplicas(const ServingInputs& run);

}  // namespace rondo
