#include "engine/algorithms/compression/half.h"

#include "engine/algorithms/compression/codec_bytes.h"
#include "engine/algorithms/compression/codec_loops.h"
#include "engine/base/half_float.h"
#include "engine/base/vectorised.h"

#ifdef __x86_64__
#include <immintrin.h>
#endif

namespace rondo {

namespace {

#ifdef __x86_64__
[[gnu::target("avx2,f16c")]] __m128i halvesOf(__m256 eight) {
    const __m256 payload = _mm256_castsi256_ps(_mm256_set1_epi32(0x3fffff));
    const __m256 quiet = _mm256_castsi256_ps(_mm256_set1_epi32(0x400000));
    // The instruction would keep the payload of a NaN, which halfOf() drops.
    const __m256 isNan = _mm256_cmp_ps(eight, eight, _CMP_UNORD_Q);
    if (_mm256_movemask_ps(isNan) != 0) [[unlikely]]
        eight =
            _mm256_or_ps(_mm256_andnot_ps(_mm256_and_ps(isNan, payload), eight), _mm256_and_ps(isNan, quiet));
    return _mm256_cvtps_ph(eight, _MM_FROUND_TO_NEAREST_INT);
}

/// Adding zero turns −0 into 0, as it does for a receiver.
[[gnu::target("avx2,f16c"), gnu::flatten]] SquaredLengths encodeAndSubtractWithF16c(
    std::span<float> values, std::span<std::byte> bytes) {
    SumOfSquares wanted, missed;
    std::size_t i = 0;
    for (; i + 8 <= values.size(); i += 8) {
        wanted.addEight(&values[i]);
        const __m256 eight = _mm256_loadu_ps(&values[i]);
        const __m128i halves = halvesOf(eight);
        std::memcpy(&bytes[2 * i], &halves, sizeof halves);
        _mm256_storeu_ps(&values[i], eight - (_mm256_setzero_ps() + _mm256_cvtph_ps(halves)));
        missed.addEight(&values[i]);
    }
    for (; i < values.size(); ++i) {
        wanted.addOne(values[i]);
        const std::uint16_t half = halfOf(values[i]);
        store(bytes, 2 * i, half);
        values[i] -= 0.0F + floatOfHalf(half);
        missed.addOne(values[i]);
    }
    return {wanted.total(), missed.total()};
}

// The next two convert eight values at a time, and return how many they have converted.

[[gnu::target("avx2,f16c")]] std::size_t encodeWithF16c(std::span<const float> values,
                                                        std::span<std::byte> bytes) {
    std::size_t i = 0;
    for (; i + 8 <= values.size(); i += 8) {
        const __m128i halves = halvesOf(_mm256_loadu_ps(&values[i]));
        std::memcpy(&bytes[2 * i], &halves, sizeof halves);
    }
    return i;
}

[[gnu::target("avx2,f16c")]] std::size_t addWithF16c(std::span<const std::byte> bytes,
                                                     std::span<float> into) {
    std::size_t i = 0;
    for (; i + 8 <= into.size(); i += 8) {
        __m128i halves;
        std::memcpy(&halves, &bytes[2 * i], sizeof halves);
        _mm256_storeu_ps(&into[i], _mm256_loadu_ps(&into[i]) + _mm256_cvtph_ps(halves));
    }
    return i;
}
#endif

}  // namespace

void HalfCodec::encode(std::span<const float> values, Random&, std::vector<std::byte>& out) const {
    out.resize(values.size() * 2);
    std::size_t i = 0;
#ifdef __x86_64__
    if (usesAvx2()) i = encodeWithF16c(values, out);
#endif
    for (; i < values.size(); ++i) store(std::span(out), 2 * i, halfOf(values[i]));
}

SquaredLengths HalfCodec::encodeAndSubtract(std::span<float> values, Random& random,
                                            std::vector<std::byte>& out) const {
    out.resize(values.size() * 2);
#ifdef __x86_64__
    if (usesAvx2()) return encodeAndSubtractWithF16c(values, out);
#endif
    return GradientCodec::encodeAndSubtract(values, random, out);
}

void HalfCodec::add(std::span<const std::byte> bytes, std::span<float> into) const {
    requireBytes(bytes, into.size() * 2);
    std::size_t i = 0;
#ifdef __x86_64__
    if (usesAvx2()) i = addWithF16c(bytes, into);
#endif
    for (; i < into.size(); ++i) into[i] += floatOfHalf(valueAt<std::uint16_t>(bytes, 2 * i));
}

CompressionMethod compressionMethod(const Fp16Compression&) {
    return {.route = CompressedRoute::Chunks,
            .codec = std::make_unique<HalfCodec>(),
            .flopsPerValue = {.encode = 25, .decode = 5}};
}

}  // namespace rondo
