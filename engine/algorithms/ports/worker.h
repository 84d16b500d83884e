#pragma once

#include <functional>

#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/comm/communicator.h"

namespace rondo {

class Compressor;

/// What every training rank can do. An algorithm is written against one of its roles:
/// DataParallelWorker, ShardedWorker, PipelineWorker (stage.h) or ClientHost (clients.h). They hide whether
/// time is real or simulated, and which network carries the messages.
///
/// Thread: the rank's compute lane, except for work passed to `communicate`.
class Worker {
  public:
    virtual ~Worker() = default;
    virtual Rank rank() const = 0;
    virtual Step step() const = 0;  ///< the current step
    /// Waits while the run is paused, then loads the next step's data. Returns false when the run is over.
    virtual bool beginStep() = 0;
    /// Reports the step and evaluates the model if that is due. If steps overlap, it ends the oldest.
    virtual void endStep() = 0;
    /// Runs a blocking exchange with other ranks and records its time as synchronisation.
    virtual void synchronise(FunctionRef<void(Communicator&)> exchange) = 0;
    /// Spends the modelled time of encoding or decoding (CodecFlops). The work itself is part of an exchange.
    virtual void compress(double /*flops*/) {}
};

/// A worker that holds a replica of the whole model and trains on its slice of each global batch.
class DataParallelWorker : public virtual Worker {
  public:
    virtual void forward() = 0;
    /// Computes gradients, scaled so that their sum over all ranks is the gradient of the global batch's mean
    /// loss. Calls `ready`, which must not wait for a peer, for each bucket as soon as its gradients are
    /// final.
    virtual void backward(FunctionRef<void(Bucket)> ready) = 0;
    void backward() {
        backward([](Bucket) {});
    }
    /// Rescales the gradients for a mean over the ranks instead of a sum. If the ranks' shards differ in
    /// size, each rank keeps a weight in proportion to its samples.
    virtual void scaleForMean() = 0;
    /// Rescales the gradients to those of this rank's own mean loss, so that robust aggregation can compare
    /// ranks.
    virtual void scaleToLocalMean() = 0;
    /// One optimiser step with the current gradients.
    virtual void update() = 0;
    /// Jumps to step `next`, which the other workers have reached without this one.
    virtual void skipTo(Step next) = 0;
    /// True if a resumed run repeats only the timing of this step. The gradients then have a size but no
    /// values, and so may the replies.
    virtual bool replays() const { return false; }
    /// Sees the step's message for each server, and completes them if the step is replayed.
    virtual void beforePush(std::span<Parcel> /*messages*/) {}

    virtual Values weights() = 0;
    virtual Values gradients() = 0;
    virtual Values gradients(Bucket bucket) = 0;
    /// Null if gradients are sent uncompressed.
    virtual Compressor* compressor() = 0;
    /// The running statistics of batch normalisation that update() will adopt: rank 0's from this step's
    /// forward pass, and zeros at other ranks. Uncompressed gradients carry them along. With compression the
    /// algorithm must sum them over the ranks itself. Every worker of a parameter server has its own.
    virtual Values runningStatistics() = 0;

    /// Queues a bucket's exchange, which runs while the computation continues.
    virtual void communicate(Bucket bucket, std::function<void(Communicator&)> exchange) = 0;
    /// Waits until all queued exchanges have finished.
    virtual void finishCommunication() = 0;
};

}  // namespace rondo
