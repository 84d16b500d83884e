#pragma once

#include "engine/algorithms/pipeline/schedule.h"
#include "engine/algorithms/ports/worker.h"

namespace rondo {

/// One pass of one micro-batch of one step. `op.microBatch` counts within the step.
struct StageOp {
    PipelineOp op;
    Step step;
};

/// What a rank holds of a model that is divided: the parts of its pipeline stage, perhaps shared with other
/// ranks. Hides whether computing takes real or modelled time.
///
/// Values are floats at a border between parts, [samples of the micro-batch × floats a sample]. These views
/// stay valid until the end of the next step, so that messages can be sent from them without a copy.
///
/// Thread: the rank's compute lane.
class Stage {
  public:
    virtual ~Stage() = default;

    /// Memory for the activations from the previous part. Not for the model's first part, which takes
    /// samples.
    virtual Values input(const StageOp& op) = 0;
    /// The result of the forward pass, for the next part.
    virtual Values output(const StageOp& op) = 0;
    /// Memory for the gradient from the next part. Not for the last part, which computes the loss.
    virtual Values outputGradient(const StageOp& op) = 0;
    /// The gradient of the input, for the previous part.
    virtual Values inputGradient(const StageOp& op) = 0;

    /// Computes one pass. `sum` adds up a value over the ranks that share a layer; it is called between
    /// LibTorch's operations, never inside one.
    virtual void compute(const StageOp& op, FunctionRef<void(Values)> sum) = 0;

    /// The gradients for the update of that step: all but those of frozen layers, in a few ranges.
    virtual std::vector<Values> learning(Step step) = 0;
    /// One optimiser update with the gradients summed since the last one, which then start at zero.
    /// Micro-batches in progress keep the weights with which they began.
    virtual void update(Step step) = 0;
};

/// A worker that runs one pipeline stage, or one tensor-parallel slice of it.
class PipelineWorker : public virtual Worker {
  public:
    virtual Stage& stage() = 0;
    virtual Communicator& network() = 0;
    /// All gradients of its stage, including those of frozen layers.
    virtual Values gradients() = 0;
    /// Null if the replicas exchange uncompressed gradients.
    virtual Compressor* compressor() = 0;
    /// Receives what `op` needs from `peer`, and records the transfer and the wait for that peer.
    virtual void await(Rank peer, const StageOp& op, FunctionRef<void(Communicator&)> receive) = 0;
    /// Blocks until earlier sends have finished, and records the time.
    virtual void finishSends(FunctionRef<void(Communicator&)> finish) = 0;
};

}  // namespace rondo
