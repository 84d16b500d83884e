#pragma once

#include <functional>

#include "engine/algorithms/ports/worker.h"

namespace rondo {

/// A data-parallel worker that owns a shard of the training state (shard_layout.h) and computes one layer at
/// a time. Gradients are scaled so that their sum over all ranks and micro-batches is the gradient of the
/// global batch's mean loss.
class ShardedWorker : public virtual Worker {
  public:
    // The passes of a layer, whose whole parameters must be present.
    virtual void forward(int layer, int microBatch) = 0;
    virtual void backwardInput(int layer, int microBatch) = 0;
    /// Adds to the layer's whole gradients.
    virtual void backwardWeight(int layer, int microBatch) = 0;

    // These four may be called by work passed to `communicate`.
    /// The layer's whole parameters, of which at least this rank's chunk is up to date.
    virtual Values parametersToGather(int layer) = 0;
    virtual Values wholeGradients(int layer) = 0;
    /// If gradients are sharded, adds this rank's chunk of the whole gradients to its shard.
    virtual void keepOwnGradients(int layer) = 0;
    virtual Values ownGradients(int layer) = 0;

    virtual void freeParameters(int layer) = 0;
    virtual void freeGradients(int layer) = 0;

    /// The squared L2 norm of this rank's shard of the gradients, as a single value.
    virtual Values squaredGradientNorm() = 0;
    /// One optimiser step on its shard. Clipping takes the norm from the value that squaredGradientNorm()
    /// returned, which must have been summed over the shards.
    virtual void update() = 0;

    /// Queues an exchange, which runs while the computation continues.
    virtual void communicate(Bucket bucket, std::function<void(Communicator&)> exchange) = 0;
    /// Waits until all queued exchanges have finished.
    virtual void finishCommunication() = 0;
};

}  // namespace rondo
