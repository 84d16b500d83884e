#pragma once

#include <cstdint>
#include <string>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/base/ids.h"
#include "engine/comm/network_terms.h"
#include "engine/model/bucket_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// What theory predicts for one compressed all-reduce of a bucket of n values over N ranks, where n encoded
// values take c(n) bytes. An estimate for run-length encoding; without the warm-up of dgc, which
// warm_up.h adds. Not for `none`.
//   Chunks  2(N−1)·c(n/N) bytes a rank, Nα + 2(N−1)·c(n/N)/β
//   Gather  (N−1)·c(n) bytes a rank, (N−1)(α + c(n)/β)
//   Reduce  two rings, one for each sum: 4(N−1)α + 2(N−1)/N·c(n)/β

/// Bytes of a rank's encoded bucket.
std::int64_t encodedBytes(const CompressionSpec& spec, const BucketRange& bucket);
/// Payload bytes that a rank sends.
std::int64_t compressedBytesSent(const CompressionSpec& spec, const BucketRange& bucket, Rank rank,
                                 int ranks);
/// Messages of all ranks together.
std::int64_t compressedMessages(const CompressionSpec& spec, int ranks);
/// Seconds on an idle network.
double compressedSeconds(const CompressionSpec& spec, const BucketRange& bucket, const NetworkTerms& network);
/// The work of encoding a message of `elements` values, and of decoding one. Zero for `none`.
CodecFlops messageFlops(const RunSpec& spec, std::int64_t elements);
/// A rank's work before and after the transfers. Zero for `none`.
CodecFlops allReduceFlops(const CompressionMethod& method, const BucketRange& bucket, int ranks);
/// The seconds as a formula, where c is the compressed size: "(N−1)(α + c/β)".
std::string compressedFormula(const CompressionSpec& spec);

}  // namespace rondo
