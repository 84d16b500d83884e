#pragma once

#include <memory>
#include <span>
#include <vector>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/graph.h"
#include "engine/model/running_statistics.h"

namespace rondo {

/// One worker's compressed gossip, as in CHOCO-SGD (Koloskova, Stich and Jaggi 2019). Compressing the weights
/// x themselves would destroy them. Instead every worker has public weights x̂, of which its neighbours keep a
/// copy, and sends only the compressed difference:
///
///     x̂_i ← x̂_i + Q(x_i − x̂_i),    x_i ← x_i + γ·Σ_j W_ij (x̂_j − x̂_i)
///
/// What Q leaves out remains in the next difference, and the mean of all workers' weights does not change.
/// The compression method chooses the consensus step size γ. Memory: a copy of the model for the worker and
/// for each neighbour.
///
/// Only the worker's own x̂ is saved. With their first message, neighbours send each other their whole x̂ as
/// control traffic, so the copies are also right after a resume or a change of the graph.
class ChocoGossip {
  public:
    struct Neighbourhood {
        std::span<const int> ranks, sendOrder;
        std::span<const double> mixing;  ///< W_ij, in the order of `ranks`
    };
    /// `weights` become the public ones, unless the compressor has restored others. The compressor and the
    /// neighbourhood must outlive this object.
    ChocoGossip(const CompressionSpec& spec, Compressor& compressor, Neighbourhood neighbourhood,
                Values weights, RunningStatistics statistics = {});

    /// One round of gossip, which all workers call together. Running statistics are averaged uncompressed.
    void average(Communicator& comm, Values weights);

  private:
    void exchange(Communicator& comm, const Parcel& difference);

    const CompressionMethod method_;
    Compressor& compressor_;
    const Neighbourhood neighbourhood_;
    const RunningStatistics statistics_;
    std::vector<std::vector<float>> copies_;  ///< the neighbours' public weights
    bool hasCopies_;
    std::vector<float> scratch_;
};

}  // namespace rondo
