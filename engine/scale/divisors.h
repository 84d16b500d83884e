#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace rondo {

/// In ascending order. The cost grows with the square root of `number`.
std::vector<std::int64_t> divisorsOf(std::int64_t number);

/// "; the nearest valid values are 4 and 8": the neighbours of `value` in `valid`, which is in ascending
/// order. Empty if `valid` is.
std::string nearestValidText(std::int64_t value, std::span<const std::int64_t> valid);
/// The same for the positive multiples of `factor`.
std::string nearestMultiplesText(std::int64_t value, std::int64_t factor);

}  // namespace rondo
