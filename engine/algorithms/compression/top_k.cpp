#include "engine/algorithms/compression/top_k.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/codec_loops.h"
#include "engine/base/vectorised.h"

namespace rondo {

std::int64_t keptOf(std::int64_t elements, double density) {
    if (elements == 0) return 0;
    return std::clamp<std::int64_t>(std::llround(density * static_cast<double>(elements)), 1, elements);
}

namespace {

/// The bits of a value without its sign: ordered like the magnitudes, with NaN above infinity.
std::uint32_t magnitudeBits(float value) {
    return std::bit_cast<std::uint32_t>(value) & 0x7fffffffu;
}

/// The `count`-th largest of the values' magnitudeBits, and how many values equal to it are among the `count`
/// largest. Found by counting digits of 11 bits from the top (radix selection): cost n whatever the values.
struct Least {
    std::uint32_t bits;
    std::int64_t ofEqual;
};
Least leastOfLargest(std::span<const float> values, std::int64_t count) {
    constexpr int kDigit = 11;
    std::array<std::int64_t, std::size_t{1} << kDigit> counts;
    Least least{0, count};
    for (const int shift : {22, 11, 0}) {
        counts.fill(0);
        for (const float value : values) {
            const std::uint32_t bits = magnitudeBits(value);
            if (bits >> shift >> kDigit == least.bits) ++counts[bits >> shift & (counts.size() - 1)];
        }
        std::size_t digit = counts.size() - 1;
        for (; counts[digit] < least.ofEqual; --digit) least.ofEqual -= counts[digit];
        least.bits = least.bits << kDigit | static_cast<std::uint32_t>(digit);
    }
    return least;
}

std::vector<std::uint32_t> selectLargest(std::span<const float> values, std::int64_t count) {
    std::vector<std::uint32_t> indices;
    indices.reserve(static_cast<std::size_t>(count));
    auto [least, ofEqual] = leastOfLargest(values, count);
    for (std::uint32_t i = 0; i < values.size(); ++i) {
        const std::uint32_t bits = magnitudeBits(values[i]);
        if (bits > least || (bits == least && ofEqual-- > 0)) indices.push_back(i);
    }
    return indices;
}

/// A magnitude that probably somewhat more than `count` values reach, from a sample of them. It is 0 where
/// filtering by it would save nothing.
std::uint32_t sampledBound(std::span<const float> values, std::int64_t count) {
    constexpr std::size_t kStride = 61, kMinSample = 64;  // a prime, which few widths of layers share
    if (values.size() < kStride * kMinSample || count > std::ssize(values) / 3) return 0;
    std::vector<float> sample(values.size() / kStride);
    for (std::size_t i = 0; i < sample.size(); ++i) sample[i] = values[i * kStride];
    const double expected = static_cast<double>(count) / kStride;
    return leastOfLargest(sample, std::llround(expected + 3 * std::sqrt(expected) + 2)).bits;
}

std::vector<std::uint32_t> indicesFrom(std::uint32_t bound, std::span<const float> values) {
    return vectorised([=] {
        std::vector<std::uint32_t> indices;
        std::uint32_t first = 0;
        for (; first + 32 <= values.size(); first += 32) {
            const float* const some = &values[first];
            std::uint32_t reach = 0;
            for (std::uint32_t i = 0; i < 32; ++i)
                reach |= static_cast<std::uint32_t>(magnitudeBits(some[i]) >= bound) << i;
            for (; reach != 0; reach &= reach - 1)
                indices.push_back(first + static_cast<std::uint32_t>(std::countr_zero(reach)));
        }
        for (; first < values.size(); ++first)
            if (magnitudeBits(values[first]) >= bound) indices.push_back(first);
        return indices;
    });
}

}  // namespace

std::vector<std::uint32_t> largest(std::span<const float> values, std::int64_t count) {
    count = std::min(count, static_cast<std::int64_t>(values.size()));
    if (count == 0) return {};
    const std::uint32_t bound = sampledBound(values, count);
    const auto candidates = bound > 0 ? indicesFrom(bound, values) : std::vector<std::uint32_t>();
    if (std::ssize(candidates) < count) return selectLargest(values, count);
    std::vector<float> large(candidates.size());
    for (std::size_t i = 0; i < large.size(); ++i) large[i] = values[candidates[i]];
    std::vector<std::uint32_t> indices = selectLargest(large, count);
    for (std::uint32_t& index : indices) index = candidates[index];
    return indices;
}

void TopKCodec::encode(std::span<const float> values, Random&, std::vector<std::byte>& out) const {
    const auto indices = largest(values, keptOf(static_cast<std::int64_t>(values.size()), density_));
    out.resize(indices.size() * 8);
    for (std::size_t i = 0; i < indices.size(); ++i) {
        store(std::span(out), 4 * i, indices[i]);
        store(std::span(out), 4 * (indices.size() + i), values[indices[i]]);
    }
}

SquaredLengths TopKCodec::encodeAndSubtract(std::span<float> values, Random& random,
                                            std::vector<std::byte>& out) const {
    encode(values, random, out);
    std::size_t next = 0;
    return subtractDecoded(values, [&](std::size_t first, std::span<float> sent) {
        for (; next < out.size() / 8; ++next) {
            const auto index = valueAt<std::uint32_t>(out, 4 * next);
            if (index >= first + sent.size()) return;
            sent[index - first] += values[index];
        }
    });
}

void TopKCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    requireBytes(bytes, static_cast<std::size_t>(bytesFor(static_cast<std::int64_t>(into.size()))));
    const std::size_t count = bytes.size() / 8;
    std::size_t next = 0;  // indices ascend
    for (std::size_t i = 0; i < count; ++i) {
        const auto index = valueAt<std::uint32_t>(bytes, 4 * i);
        if (index < next || index >= into.size())
            wrongEncoding("index " + std::to_string(index) + ", expected at least " + std::to_string(next) +
                          " and less than " + std::to_string(into.size()));
        into[index] += valueAt<float>(bytes, 4 * (count + i));
        next = std::size_t{index} + 1;
    }
}

CompressionMethod compressionMethod(const TopKCompression& settings) {
    return {.route = CompressedRoute::Gather,
            .codec = std::make_unique<TopKCodec>(settings.density),
            .copiesKept = settings.errorFeedback ? 1 : 0,
            // Close to the values that Koloskova et al. 2020 tuned: 0.04 at 1%, 0.15 at 10% and 0.5 at 50%.
            .consensusStepSize = std::sqrt(settings.density) * (0.4 + 0.6 * settings.density),
            .flopsPerValue = {.encode = 45 + 900 * settings.density, .decode = 80 * settings.density}};
}

}  // namespace rondo
