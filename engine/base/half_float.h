#pragma once

#include <bit>
#include <cstdint>

namespace rondo {

// IEEE 754 binary16. The conversions compute every case and then choose one without a branch, so that loops
// over gradients are vectorised.

inline std::uint32_t chooseBits(bool condition, std::uint32_t ifTrue, std::uint32_t ifFalse) {
    const std::uint32_t mask = 0u - static_cast<std::uint32_t>(condition);
    return (ifTrue & mask) | (ifFalse & ~mask);
}

/// Rounded to nearest, ties to even. Values that are too large become infinite, and NaN stays NaN.
inline std::uint16_t halfOf(float value) {
    const auto bits = std::bit_cast<std::uint32_t>(value);
    const std::uint32_t sign = bits >> 16 & 0x8000u, magnitude = bits & 0x7fffffffu;
    const std::uint32_t odd = magnitude >> 13 & 1u;
    const std::uint32_t normal = (magnitude - 0x38000000u + 0xfffu + odd) >> 13;
    // Adding ½ shifts the value's bits, rounded, to where a subnormal half has them.
    const auto subnormal = std::bit_cast<std::uint32_t>(std::bit_cast<float>(magnitude) + 0.5f) - 0x3f000000u;
    std::uint32_t half = chooseBits(magnitude < 0x38800000u, subnormal, normal);
    half = chooseBits(magnitude >= 0x477ff000u, 0x7c00u, half);  // rounds to 65,536 or more
    half = chooseBits(magnitude > 0x7f800000u, 0x7e00u, half);   // NaN
    return static_cast<std::uint16_t>(sign | half);
}

inline float floatOfHalf(std::uint16_t half) {
    const std::uint32_t sign = std::uint32_t{half & 0x8000u} << 16, magnitude = half & 0x7fffu;
    const auto subnormal = std::bit_cast<std::uint32_t>(static_cast<float>(half & 0x7fff) * 0x1p-24f);
    std::uint32_t bits = chooseBits(magnitude < 0x400u, subnormal, (magnitude << 13) + 0x38000000u);
    bits = chooseBits(magnitude >= 0x7c00u, 0x7f800000u | (magnitude & 0x3ffu) << 13, bits);
    return std::bit_cast<float>(sign | bits);
}

}  // namespace rondo
