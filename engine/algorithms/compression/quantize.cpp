#include "engine/algorithms/compression/quantize.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <limits>

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/codec_loops.h"
#include "engine/algorithms/compression/tally.h"
#include "engine/base/vectorised.h"

namespace rondo {

namespace {

/// Writes numbers of a few bits one after the other, the lowest bit of a byte first.
class BitWriter {
  public:
    explicit BitWriter(std::span<std::byte> room) : next_(room.data()) {}
    void put(std::uint32_t value, int bits) {
        waiting_ |= std::uint64_t{value} << used_;
        for (used_ += bits; used_ >= 8; used_ -= 8, waiting_ >>= 8)
            *next_++ = static_cast<std::byte>(waiting_);
    }
    void finish() {
        if (used_ > 0) *next_ = static_cast<std::byte>(waiting_);
    }

  private:
    std::byte* next_;
    std::uint64_t waiting_ = 0;
    int used_ = 0;
};

class BitReader {
  public:
    explicit BitReader(std::span<const std::byte> bytes) : next_(bytes.data()) {}
    std::uint32_t take(int bits) {
        for (; have_ < bits; have_ += 8) waiting_ |= std::to_integer<std::uint64_t>(*next_++) << have_;
        const auto value = static_cast<std::uint32_t>(waiting_ & ((std::uint64_t{1} << bits) - 1));
        waiting_ >>= bits;
        have_ -= bits;
        return value;
    }

  private:
    const std::byte* next_;
    std::uint64_t waiting_ = 0;
    int have_ = 0;
};

std::size_t packedBytes(std::size_t values, int bits) {
    return (values * static_cast<std::size_t>(bits) + 7) / 8;
}

/// The largest magnitude of a group; NaN if a value isn't finite.
float scaleOf(std::span<const float> group) {
    std::uint32_t most = 0;  // magnitudes are ordered as their bits are
    for (const float value : group) most = std::max(most, std::bit_cast<std::uint32_t>(value) & 0x7fffffffu);
    const float scale = std::bit_cast<float>(most);
    return std::isfinite(scale) ? scale : std::numeric_limits<float>::quiet_NaN();
}

/// The levels of a group's values, counted from the most negative one.
using GroupCodes = std::array<std::int32_t, QuantizeCodec::kGroup>;

void packCodes(std::span<const std::int32_t> codes, int bits, std::span<std::byte> bytes) {
    if (bits == 8) {
        for (std::size_t i = 0; i < codes.size(); ++i) bytes[i] = static_cast<std::byte>(codes[i]);
        return;
    }
    BitWriter writer(bytes);
    for (const std::int32_t code : codes) writer.put(static_cast<std::uint32_t>(code), bits);
    writer.finish();
}

void unpackCodes(std::span<const std::byte> bytes, int bits, std::span<std::int32_t> codes) {
    if (bits == 8) {
        for (std::size_t i = 0; i < codes.size(); ++i) codes[i] = std::to_integer<std::int32_t>(bytes[i]);
        return;
    }
    BitReader reader(bytes);
    for (std::int32_t& code : codes) code = static_cast<std::int32_t>(reader.take(bits));
}

/// Not inlined into vectorised code, because AVX2 multiplies 64-bit integers more slowly than scalar code.
[[gnu::noinline]] void drawUniform(Random& random, std::span<double> into) {
    for (double& number : into) number = random.uniform();
}

void encodeGroup(std::span<const float> group, std::int32_t levels, int bits, Random& random,
                 std::span<std::byte> bytes) {
    vectorised([=, &random] {
        const float scale = scaleOf(group);
        store(bytes, 0, scale);
        GroupCodes codes;
        if (scale > 0) {
            // Adding a random number from [0, 1) before rounding down makes the result right on average.
            std::array<double, QuantizeCodec::kGroup> noise;
            drawUniform(random, std::span(noise).first(group.size()));
            const double zero = levels, factor = zero / scale;
            for (std::size_t i = 0; i < group.size(); ++i)
                codes[i] =
                    std::min(static_cast<std::int32_t>(group[i] * factor + zero + noise[i]), 2 * levels);
        } else {
            codes.fill(levels);
        }
        packCodes(std::span(codes).first(group.size()), bits, bytes.subspan(sizeof scale));
    });
}

/// Returns the highest code.
std::int32_t addGroup(std::span<const std::byte> packed, std::int32_t levels, int bits, double step,
                      std::span<float> group) {
    return vectorised([=] {
        GroupCodes codes;
        unpackCodes(packed, bits, std::span(codes).first(group.size()));
        std::int32_t highest = 0;
        for (std::size_t i = 0; i < group.size(); ++i) {
            highest = std::max(highest, codes[i]);
            group[i] += static_cast<float>(step * (codes[i] - levels));
        }
        return highest;
    });
}

}  // namespace

QuantizeCodec::QuantizeCodec(const QuantizeCompression& spec)
    : levels_(spec.levels.value_or((std::int64_t{1} << (spec.bits - 1)) - 1)),
      bits_(std::bit_width(static_cast<std::uint64_t>(2 * levels_))) {}

std::int64_t QuantizeCodec::bytesFor(std::int64_t elements) const {
    const auto bytesOf = [&](std::size_t values) {
        return static_cast<std::int64_t>(sizeof(float) + packedBytes(values, bits_));
    };
    const auto group = static_cast<std::int64_t>(kGroup);
    const std::int64_t whole = elements / group, rest = elements % group;
    return whole * bytesOf(kGroup) + (rest > 0 ? bytesOf(static_cast<std::size_t>(rest)) : 0);
}

void QuantizeCodec::encode(std::span<const float> values, Random& random, std::vector<std::byte>& out) const {
    out.resize(static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(values.size()))));
    std::span<std::byte> room = out;
    for (std::size_t first = 0; first < values.size(); first += kGroup) {
        const auto group = values.subspan(first, std::min(kGroup, values.size() - first));
        encodeGroup(group, static_cast<std::int32_t>(levels_), bits_, random, room);
        room = room.subspan(sizeof(float) + packedBytes(group.size(), bits_));
    }
}

SquaredLengths QuantizeCodec::encodeAndSubtract(std::span<float> values, Random& random,
                                                std::vector<std::byte>& out) const {
    static_assert(kGroup == kCodecBlock);
    out.resize(static_cast<std::size_t>(bytesFor(std::ssize(values))));
    std::span<std::byte> room = out;
    return subtractDecoded(values, [&](std::size_t first, std::span<float> sent) {
        const auto bytes = room.first(sizeof(float) + packedBytes(sent.size(), bits_));
        encodeGroup(values.subspan(first, sent.size()), static_cast<std::int32_t>(levels_), bits_, random,
                    bytes);
        add(bytes, sent);
        room = room.subspan(bytes.size());
    });
}

void QuantizeCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    requireBytes(bytes, static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(into.size()))));
    const auto zero = static_cast<std::int32_t>(levels_);
    for (std::size_t first = 0; first < into.size(); first += kGroup) {
        const auto group = into.subspan(first, std::min(kGroup, into.size() - first));
        const auto scale = valueAt<float>(bytes, 0);
        if (scale < 0 || std::isinf(scale)) wrongEncoding("invalid scale " + std::to_string(scale));
        // Computed in double, so that the highest level equals the scale however small or large it is.
        const double step = static_cast<double>(scale) / static_cast<double>(levels_);
        const std::size_t packed = packedBytes(group.size(), bits_);
        const std::int32_t highest = addGroup(bytes.subspan(sizeof scale, packed), zero, bits_, step, group);
        if (highest > 2 * zero)
            wrongEncoding("level " + std::to_string(highest - zero) + " exceeds " + std::to_string(zero));
        bytes = bytes.subspan(sizeof scale + packed);
    }
}

double QuantizeCodec::relativeVariance(std::span<const float> values) const {
    double variance = 0;
    for (std::size_t first = 0; first < values.size(); first += kGroup) {
        const auto group = values.subspan(first, std::min(kGroup, values.size() - first));
        const double step = scaleOf(group) / static_cast<double>(levels_);
        if (!(step > 0)) continue;
        // Rounding up with probability p has the variance p(1 − p).
        variance += step * step * sumOf(group.size(), [&](std::size_t i) {
                        const double level = std::abs(group[i]) / step;
                        const double p = level - static_cast<double>(static_cast<std::int64_t>(level));
                        return p * (1 - p);
                    });
    }
    return variance > 0 ? variance / squaredLength(values) : 0;
}

CompressionMethod compressionMethod(const QuantizeCompression& settings) {
    auto codec = std::make_unique<QuantizeCodec>(settings);
    const bool isBytewise =
        codec->levels() >= 64 && codec->levels() < 128;  // other widths are packed bit by bit
    const auto squaredLevels = static_cast<double>(codec->levels() * codec->levels());
    return {.route = CompressedRoute::Chunks,
            .codec = std::move(codec),
            .consensusStepSize = squaredLevels / (squaredLevels + 9),
            .flopsPerValue = isBytewise ? CodecFlops{185, 22} : CodecFlops{380, 110}};
}

}  // namespace rondo
