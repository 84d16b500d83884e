#pragma once

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/ports/algorithm.h"
#include "engine/algorithms/robust_gradients.h"

namespace rondo {

/// The weights are sharded over K servers. Workers push gradients and pull parameters (Li et al. 2014). In a
/// step, each of N workers sends and receives the model's S bytes, and each server's link carries 2·N·S/K.
///
///   sync    The server applies the mean of all N gradients, summed in rank order, and then replies. Up to
///           rounding, it equals one worker with the global batch.
///   stale   The same updates, but a worker may begin step c once step c−s−1 is applied; s = 0 is sync.
///           With read-my-writes (Ho et al. 2013), a reply also contains the SGD steps of that worker's
///           gradients that still wait for their update.
///   async   Every push is a full update and gets an immediate reply (Dean et al. 2012). With N equal
///           workers the staleness is N−1, and N pushes move the model N times as far as a synchronous
///           step. The learning rate can therefore be divided by N, or by the staleness (Zhang et al. 2016).
///   backup  With sync, the server waits for only N−b gradients (Chen et al. 2016). The b slowest are
///           dropped, and their workers skip ahead to the current step.
///
/// Compressed pushes are decoded as they arrive; replies are never compressed. With `sync` the server can
/// aggregate robustly (robust_gradients.h). Several servers can only do so coordinate-wise.
///
/// The server clips each gradient that it applies. An asynchronous one takes the learning rate of the step
/// that the fastest worker has reached.
///
/// A push also carries what its batch adds to the running statistics of batch normalisation. The server keeps
/// the moving average, so a stale push cannot undo newer ones. Of the pushes of one step it uses the lowest
/// rank's, as DDP does.
///
/// A straggler delays the others at once with `sync`, after s steps with `stale`, and never with `async`. A
/// lost worker stops `sync` and `stale`; a lost server stops every mode.
class ParameterServer final : public DataParallelAlgorithm {
  public:
    ParameterServer(const ParameterServerAlgorithm& spec, const RunSpec& run, const ModelPlan& model)
        : spec_(spec),
          flopsPerValue_(methodOf(run.compression).flopsPerValue),
          codec_(makeCodec(run.compression)),
          workers_(static_cast<int>(run.workers)),
          clipNorm_(run.clipNorm),
          accumulation_(run.accumulation),
          pipeline_(run, model),
          robust_(run) {}
    void train(DataParallelWorker& worker) const override;
    void serve(Server& server) const override;

  private:
    /// Receives the next push. A gradient is passed to `push`; a worker that leaves is returned.
    std::optional<Rank> receivePush(Server& server,
                                    FunctionRef<void(Rank, std::span<const float>)> push) const;
    /// The fraction of a running statistic that remains after the forward passes of one step.
    double retention() const;
    /// Clips and applies a gradient, and adds a push's contribution to the running statistics.
    void apply(Server& server, std::span<float> gradient, std::vector<float> contribution, std::int64_t step,
               double factor) const;
    void serveByClock(Server& server) const;
    void reply(Communicator& comm, Server& server, const ServerClock& clock, Rank worker) const;
    void serveAsynchronously(Server& server) const;
    /// The factor on the learning rate for an asynchronous update with a gradient of this staleness.
    double rateFor(std::int64_t staleness) const;
    ParameterServerAlgorithm spec_;
    CodecFlops flopsPerValue_;
    std::shared_ptr<const GradientCodec> codec_;  ///< of pushes; null: uncompressed
    int workers_;
    std::optional<double> clipNorm_;
    std::int64_t accumulation_;
    UpdatePipeline pipeline_;
    RobustGradients robust_;
};

}  // namespace rondo
