#include "engine/algorithms/compression/compression_cost.h"

#include <stdexcept>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/comm/collectives/collective_cost.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {

[[noreturn]] void notCompressed() {
    throw std::logic_error("there is no compression cost without compression");
}

std::int64_t chunkBytes(const GradientCodec& codec, std::int64_t elements, int ranks, int index) {
    const auto [begin, end] = chunkOf(elements, ranks, index);
    return codec.bytesFor(end - begin);
}

/// The bytes of all chunks together. Chunks differ by one element at most, so there are only two sizes.
std::int64_t allChunksBytes(const GradientCodec& codec, std::int64_t elements, int ranks) {
    const std::int64_t longer = elements % ranks;
    return longer * chunkBytes(codec, elements, ranks, 0) +
           (ranks - longer) * chunkBytes(codec, elements, ranks, ranks - 1);
}

}  // namespace

std::int64_t encodedBytes(const CompressionSpec& spec, const BucketRange& bucket) {
    const CompressionMethod method = methodOf(spec);
    if (method.codec) return method.codec->bytesFor(bucket.elements());
    if (!method.sumsOf) notCompressed();
    const auto [first, second] = method.sumsOf(bucket);
    return (first + second) * 4;
}

std::int64_t compressedBytesSent(const CompressionSpec& spec, const BucketRange& bucket, Rank rank,
                                 int ranks) {
    const CompressionMethod method = methodOf(spec);
    const auto& codec = method.codec;
    switch (method.route) {
        case CompressedRoute::None:
            notCompressed();
        case CompressedRoute::Gather:
            return (ranks - 1) * codec->bytesFor(bucket.elements());
        case CompressedRoute::Chunks: {
            if (ranks == 1) return 0;
            // First every other rank's chunk to it; then around the ring all but the right neighbour's.
            return 2 * allChunksBytes(*codec, bucket.elements(), ranks) -
                   chunkBytes(*codec, bucket.elements(), ranks, rank.value) -
                   chunkBytes(*codec, bucket.elements(), ranks, (rank.value + 1) % ranks);
        }
        case CompressedRoute::Reduce: {
            const auto [first, second] = method.sumsOf(bucket);
            return bytesSent(Collective::Ring, first, rank, ranks, 0) +
                   bytesSent(Collective::Ring, second, rank, ranks, 0);
        }
    }
    return 0;
}

std::int64_t compressedMessages(const CompressionSpec& spec, int ranks) {
    const std::int64_t n = ranks;
    switch (methodOf(spec).route) {
        case CompressedRoute::None:
            notCompressed();
        case CompressedRoute::Gather:
            return n * (n - 1);
        case CompressedRoute::Chunks:
            return 2 * n * (n - 1);
        case CompressedRoute::Reduce:
            return 4 * n * (n - 1);
    }
    return 0;
}

double compressedSeconds(const CompressionSpec& spec, const BucketRange& bucket,
                         const NetworkTerms& network) {
    const CompressionMethod method = methodOf(spec);
    const LinkTerms link = network.slowest();
    if (network.ranks == 1) return 0;
    switch (method.route) {
        case CompressedRoute::None:
            notCompressed();
        case CompressedRoute::Gather:
            return secondsOfTurns(network.ranks - 1, static_cast<double>(encodedBytes(spec, bucket)),
                                  network);
        case CompressedRoute::Chunks: {
            const auto bytes =
                static_cast<double>(chunkBytes(*method.codec, bucket.elements(), network.ranks, 0));
            return link.latency + network.busyToAll(bytes) +
                   secondsOfTurns(network.ranks - 1, bytes, network);
        }
        case CompressedRoute::Reduce: {
            const auto [first, second] = method.sumsOf(bucket);
            return secondsOf(Collective::Ring, static_cast<double>(first) * 4, network) +
                   secondsOf(Collective::Ring, static_cast<double>(second) * 4, network);
        }
    }
    return 0;
}

CodecFlops messageFlops(const RunSpec& spec, std::int64_t elements) {
    return methodOf(spec.compression).flopsPerValue.times(elements);
}

CodecFlops allReduceFlops(const CompressionMethod& method, const BucketRange& bucket, int ranks) {
    if (method.flopsOf) return method.flopsOf(bucket);
    const CodecFlops message = method.flopsPerValue.times(bucket.elements());
    // By chunks, a rank decodes the others' parts of its own chunk, and then the sums of all chunks.
    const double decoded = method.route == CompressedRoute::Chunks ? 2 - 1.0 / ranks : ranks;
    return {message.encode, message.decode * decoded};
}

std::string compressedFormula(const CompressionSpec& spec) {
    switch (methodOf(spec).route) {
        case CompressedRoute::None:
            notCompressed();
        case CompressedRoute::Gather:
            return "(N−1)(α + c/β)";
        case CompressedRoute::Chunks:
            return "Nα + 2(N−1)/N·c/β";
        case CompressedRoute::Reduce:
            return "4(N−1)α + 2(N−1)/N·c/β";
    }
    return {};
}

}  // namespace rondo
