#pragma once

#include <cstdint>

namespace rondo {

/// IEEE 754 binary16: rounded to nearest, ties to even. Values that are too large become infinite, NaN stays
/// NaN.
std::uint16_t halfOf(float value);
float floatOfHalf(std::uint16_t half);

}  // namespace rondo
