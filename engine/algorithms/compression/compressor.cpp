#include "engine/algorithms/compression/compressor.h"

#include <cmath>
#include <limits>
#include <map>

#include "engine/algorithms/compression/compressed_sum.h"
#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/compression/residual.h"

namespace rondo {

void Compressor::beginStep(std::int64_t epoch) {
    lengths_ = {};
    enterEpoch(epoch);
}

void Compressor::count(std::int64_t elements, std::int64_t encodedBytes) {
    tally_.denseBytes += elements * 4;
    tally_.encodedBytes += encodedBytes;
}

void Compressor::measure(const SquaredLengths& lengths) {
    lengths_.wanted += lengths.wanted;
    lengths_.missed += lengths.missed;
    tally_.error = lengths_.wanted == 0 ? 0 : std::sqrt(lengths_.missed / lengths_.wanted);
}

namespace {

/// Elements of the parts that are sent separately: servers' shards, or buckets.
std::vector<std::int64_t> partSizesOf(const RunSpec& spec, const std::vector<BucketRange>& buckets) {
    std::vector<std::int64_t> sizes;
    for (int server = 0; server < serversOf(spec); ++server) {
        const auto [begin, end] = chunkOf(elementsOf(buckets), serversOf(spec), server);
        sizes.push_back(end - begin);
    }
    if (!sizes.empty()) return sizes;
    for (const BucketRange& bucket : buckets) sizes.push_back(bucket.elements());
    return sizes;
}

const std::string kOwn = "own.compression.";

/// Exchanges gradients that a codec has encoded, chunk by chunk or by gathering those of all ranks.
class CodecCompressor final : public Compressor {
  public:
    /// `method` has a codec.
    CodecCompressor(CompressionMethod method, const RunSpec& spec, Rank rank,
                    const std::vector<BucketRange>& buckets);
    void allReduce(Communicator& comm, Values gradient, Bucket bucket, CollectiveTraits traits) override;
    CodecFlops flopsOf(Bucket bucket, int ranks) const override {
        return allReduceFlops(charged_, buckets_[bucket.index()], ranks);
    }
    Parcel encode(Values gradient, int part, Tag tag) override;
    void save(RankState& into) const override;
    void restore(const RankState& from) override;

  private:
    void enterEpoch(std::int64_t epoch) override;
    /// Encodes a part and counts its bytes; the residual keeps what is left out.
    void take(Values gradient, int part, std::vector<std::byte>& out);

    const CompressionMethod charged_;
    const std::vector<BucketRange>& buckets_;
    const CompressedRoute route_;
    const bool gossips_;
    const int tensorRanks_;
    const std::vector<std::int64_t> partSizes_;
    std::unique_ptr<GradientCodec> codec_;
    Random random_;
    std::unique_ptr<Residual> residual_;
    std::map<int, std::vector<std::byte>> parts_;  ///< returned by `encode`
};

CodecCompressor::CodecCompressor(CompressionMethod method, const RunSpec& spec, Rank rank,
                                 const std::vector<BucketRange>& buckets)
    : charged_(methodOf(spec.compression)),
      buckets_(buckets),
      route_(method.route),
      gossips_(traitsOf(spec).layout == RankLayout::Neighbours),
      tensorRanks_(meshOf(spec).tensor),
      partSizes_(partSizesOf(spec, buckets)),
      codec_(std::move(method.codec)),
      random_(seedFor(static_cast<std::uint64_t>(spec.seed), "compression",
                      static_cast<std::uint64_t>(rank.value / tensorRanks_))),
      residual_(gossips_                ? contractive(*codec_, random_)
                : method.makeResidual   ? method.makeResidual(spec)
                : method.copiesKept > 0 ? errorFeedback(*codec_, random_)
                                        : noErrorFeedback(*codec_, random_)) {}

void CodecCompressor::enterEpoch(std::int64_t epoch) {
    if (auto codec = residual_->enterEpoch(epoch)) codec_ = std::move(codec);
}

void CodecCompressor::take(Values gradient, int part, std::vector<std::byte>& out) {
    const auto elements = static_cast<std::int64_t>(gradient.size());
    if (gradient.onlyCounted()) return count(elements, codec_->bytesFor(elements));
    measure(residual_->encode(part, gradient.floats(), out));
    count(elements, static_cast<std::int64_t>(out.size()));
}

void CodecCompressor::allReduce(Communicator& comm, Values gradient, Bucket bucket, CollectiveTraits traits) {
    const auto encode = [&](Values values, std::vector<std::byte>& out) { take(values, bucket.value, out); };
    // Tensor ranks must compress their copies of a tensor alike. They share a seed, and the next bucket's
    // random numbers must not depend on how many this one draws.
    const std::uint64_t nextSeed = tensorRanks_ > 1 ? random_.bits() : 0;
    if (route_ == CompressedRoute::Chunks)
        sumByChunks(comm, *codec_, encode, gradient, traits);
    else
        sumByGathering(comm, *codec_, encode, gradient, traits);
    if (tensorRanks_ > 1) random_ = Random(nextSeed);
}

Parcel CodecCompressor::encode(Values gradient, int part, Tag tag) {
    std::vector<std::byte>& bytes = parts_[part];
    take(gradient, part, bytes);
    return parcelOfEncoded(*codec_, gradient, bytes, tag);
}

void CodecCompressor::save(RankState& into) const {
    into.counts.emplace_back(kOwn + "random", static_cast<std::int64_t>(random_.state()));
    if (!publicWeights_.empty()) into.floats.emplace_back(kOwn + "public_weights", publicWeights_);
    residual_->save(into, kOwn);
}

void CodecCompressor::restore(const RankState& from) {
    StateReader shared(from, "compression."), reader(from, kOwn);
    shared.end("this compressor");
    const auto random = reader.count("random", std::numeric_limits<std::int64_t>::min());
    std::span<const float> known;
    if (gossips_) known = reader.floats("public_weights", partSizes_.front()).value_or(known);
    residual_->restore(reader, partSizes_);
    publicWeights_.assign(known.begin(), known.end());
    if (random) random_ = Random(static_cast<std::uint64_t>(*random));
}

}  // namespace

std::unique_ptr<Compressor> makeCompressor(const RunSpec& spec, Rank rank,
                                           const std::vector<BucketRange>& buckets) {
    CompressionMethod method = methodOf(spec.compression);
    if (method.route == CompressedRoute::None) return nullptr;
    if (method.makeCompressor) return method.makeCompressor(spec, buckets);
    return std::make_unique<CodecCompressor>(std::move(method), spec, rank, buckets);
}

}  // namespace rondo
