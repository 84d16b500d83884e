#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/compression/tally.h"
#include "engine/base/rank_state.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/model/bucket_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Compresses and exchanges one rank's gradients, and remembers what it left out. Gradients are weighted for
/// a sum over ranks, as everywhere. The algorithm charges the modelled time (Worker::compress).
///
/// Thread: the lane that exchanges; `beginStep` and `tally` only while no exchange is under way.
class Compressor {
  public:
    virtual ~Compressor() = default;
    void beginStep(std::int64_t epoch);

    /// Replaces `gradient`, that of `bucket`, by the sum over all ranks as far as the method preserves it;
    /// the same bits at every rank. compression_cost.h has the costs.
    virtual void allReduce(Communicator& comm, Values gradient, Bucket bucket, CollectiveTraits traits) = 0;
    /// The work of allReduce() among `ranks` ranks.
    virtual CodecFlops flopsOf(Bucket bucket, int ranks) const = 0;
    /// Encodes `gradient`, that of part number `part` of the model, for a server that decodes and adds it.
    /// Valid until the next exchange of that part. Not for methods with sums over all ranks (power_sgd).
    virtual Parcel encode(Values gradient, int part, Tag tag) = 0;

    /// In gossip: the rank's weights as its neighbours know them. The compressor only keeps and saves them;
    /// the vector is empty until the algorithm fills it.
    std::vector<float>& publicWeights() { return publicWeights_; }

    const CompressionTally& tally() const { return tally_; }
    /// Continues counting from an earlier tally. Before the first exchange.
    void goOn(const CompressionTally& tally) { tally_ = tally; }

    /// Adds its memory, without the tally, to the state under "compression." and "own.compression.": a
    /// compressor that restores it continues with the same bits. Only between steps, like `restore`.
    virtual void save(RankState& into) const = 0;
    /// Replaces its memory by that of a compressor with the same settings; without a saved one it starts
    /// empty. Throws BadInput, unchanged, if the state doesn't fit.
    virtual void restore(const RankState& from) = 0;

  protected:
    virtual void enterEpoch(std::int64_t) {}
    void count(std::int64_t elements, std::int64_t encodedBytes);
    void measure(const SquaredLengths& lengths);

    std::vector<float> publicWeights_;

  private:
    CompressionTally tally_;
    SquaredLengths lengths_;  // of the current step
};

/// The compressor of one rank; null for compression `none`. `buckets` must outlive it.
std::unique_ptr<Compressor> makeCompressor(const RunSpec& spec, Rank rank,
                                           const std::vector<BucketRange>& buckets);

}  // namespace rondo
