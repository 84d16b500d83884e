#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/comm/communicator.h"

namespace rondo {

class ServerClock;

/// What a defence made of the workers' gradients of a step. Valid during the call that it is passed to.
struct GradientsJudged {
    std::vector<Rank> workers;
    std::vector<std::span<const float>> gradients;  ///< by worker, as the next two
    std::vector<double> lengths;
    std::vector<std::uint8_t> leftOut;  ///< 1: left out
    std::span<const float> mean;        ///< what the server takes for it
    bool choosesUpdates = false;        ///< the rule leaves out whole gradients, not single values
};

/// One parameter server: the interface that the serving half of an algorithm is written with. It holds a
/// shard of the weights, the elements [begin, end) of the flat model, and the optimiser's state for it.
///
/// Thread: everything on the server's own lane.
class Server {
  public:
    virtual ~Server() = default;
    virtual int index() const = 0;  ///< 0 … servers − 1; its rank is workers + index
    virtual int servers() const = 0;
    virtual int workers() const = 0;
    virtual Values weights() = 0;  ///< of the shard
    /// True while a resumed run repeats the timing before its checkpoint. Updates then change nothing, and
    /// messages may have a size but no bytes.
    virtual bool replays() const { return false; }
    /// Lets checkpoints save the gradients that wait in `clock`, until it is called with null.
    virtual void exposePending(const ServerClock* /*clock*/) {}
    /// The values of a replayed push that was still pending at the checkpoint; otherwise empty.
    virtual std::span<const float> savedGradient(Rank /*worker*/, std::int64_t /*step*/) const { return {}; }
    /// The first step of the workers, and the number of updates in the parameters with which a worker begins
    /// it: equal unless workers may be ahead of updates. An asynchronous worker starts with a step of its
    /// own.
    virtual Step firstStep() const = 0;
    virtual std::int64_t startsWith(Rank worker) const = 0;

    /// Receives a message. The time counts towards the report's `wait` phase.
    virtual void await(FunctionRef<void(Communicator&)> receive) = 0;
    /// Sends. The time counts towards its `synchronise` phase.
    virtual void answer(FunctionRef<void(Communicator&)> send) = 0;
    /// One optimiser update of the shard with a gradient of the same size (empty if weights are only
    /// counted), at `factor` times the learning rate of `step`. The shard's running statistics become
    /// `statistics`.
    virtual void update(std::span<const float> gradient, std::span<const float> statistics, std::int64_t step,
                        double factor) = 0;
    /// Spends the modelled time of decoding a push (CodecFlops).
    virtual void decompress(double flops) = 0;
    virtual double learningRate(std::int64_t step) const = 0;
    /// Records that a gradient of `worker` was used `updates` updates after the parameters it was computed
    /// with.
    virtual void noteStaleness(Rank worker, std::int64_t updates) = 0;
    /// Records that the worker is sent the parameters after `updates` updates.
    virtual void noteAnswer(Rank worker, std::int64_t updates) = 0;
    /// Records by how many steps the fastest worker has been ahead of the slowest, at most.
    virtual void noteClockSpread(std::int64_t most) = 0;
    /// Records that the worker has trained a federated client on this many samples.
    virtual void noteTrained(Rank /*worker*/, std::int64_t /*samples*/) {}
    /// Records a judgement, and reports it.
    virtual void noteJudged(const GradientsJudged& judged) = 0;
    /// The mean loss of these weights on the server's held-out samples. Only for a server with the whole
    /// model.
    virtual double heldOutLoss(std::span<const float> weights) = 0;
};

}  // namespace rondo
