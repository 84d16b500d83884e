#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "engine/algorithms/compression/tally.h"
#include "engine/base/random.h"
#include "engine/model/bucket_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

class Compressor;
class Residual;

/// Encodes gradients in fewer bytes. Stateless: one object serves all ranks and both directions. All numbers
/// are little-endian, like the float32 values of an uncompressed gradient.
class GradientCodec {
  public:
    virtual ~GradientCodec() = default;
    /// Bytes that `elements` values take, 0 for none; an estimate where it depends on the values.
    virtual std::int64_t bytesFor(std::int64_t elements) const = 0;
    /// Replaces `out` by the encoded values. Random rounding and random choices draw from `random`.
    virtual void encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const = 0;
    /// Encodes like encode(), and replaces `values` by the part that the receivers do not get.
    virtual SquaredLengths encodeAndSubtract(std::span<float> values, Random& random,
                                             std::vector<std::byte>& out) const;
    /// Adds the decoded values to `into`. The bytes come from a peer and are checked: those that can't be an
    /// encoding of so many values throw CommError, WrongSize, and leave `into` undefined.
    virtual void add(std::span<const std::byte> bytes, std::span<float> into) const = 0;
    /// For a codec that is unbiased but random: E‖decoded − values‖² / ‖values‖². Otherwise 0.
    virtual double relativeVariance(std::span<const float> /*values*/) const { return 0; }
};

/// How the compressed gradients of all ranks are summed.
enum class CompressedRoute {
    None,  ///< not compressed
    /// Reduce-scatter, then all-gather, of encoded chunks: if a sum takes no more bytes than one gradient.
    Chunks,
    /// All-gather, after which each rank adds up what all sent: for sparse gradients, whose sum is denser.
    Gather,
    Reduce  ///< any all-reduce of floats: for methods that are linear
};

/// The work of encoding and decoding, as the FLOPs of a training pass that take as long on a CPU core.
/// Selecting and packing values is far slower than a matrix product of as many operations. `rondo-cli bench
/// compression` checks these numbers against real runs.
struct CodecFlops {
    double encode = 0, decode = 0;
    double total() const { return encode + decode; }
    CodecFlops times(std::int64_t values) const {
        return {encode * static_cast<double>(values), decode * static_cast<double>(values)};
    }
};

/// A kind of compression with its settings: everything the program needs to know about it. Each is described
/// at the end of its own file (sign.cpp is the shortest) and listed nowhere else.
struct CompressionMethod {
    CompressedRoute route = CompressedRoute::None;
    std::unique_ptr<GradientCodec> codec = {};  ///< null: floats are sent
    /// Copies of the gradient that a rank keeps from step to step, for what it hasn't sent yet.
    int copiesKept = 0;
    /// Momentum is part of the compression, so the optimiser works without.
    bool keepsMomentum = false;
    /// γ of compressed gossip (algorithms/choco_gossip.h). The less a message carries, the smaller it must
    /// be.
    double consensusStepSize = 1;
    /// For each value of a gradient: to encode it with any error feedback, and to add one decoded message.
    CodecFlops flopsPerValue = {};

    /// For Reduce: the elements of the two sums that stand for a bucket.
    std::function<std::pair<std::int64_t, std::int64_t>(const BucketRange&)> sumsOf = {};
    /// For Reduce: a rank's work on a bucket, instead of `flopsPerValue`.
    std::function<CodecFlops(const BucketRange&)> flopsOf = {};
    /// What a rank does with values it doesn't send. Empty: error feedback if `copiesKept`, else nothing.
    std::function<std::unique_ptr<Residual>(const RunSpec&)> makeResidual = {};
    /// A rank's compressor. Empty: one that works with the codec.
    std::function<std::unique_ptr<Compressor>(const RunSpec&, const std::vector<BucketRange>&)>
        makeCompressor = {};
};

CompressionMethod methodOf(const CompressionSpec& spec);

/// The method's codec: null for `none` and power_sgd, which send floats.
std::unique_ptr<GradientCodec> makeCodec(const CompressionSpec& spec);

}  // namespace rondo
