#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.h"

namespace rondo {

/// In ascending order. The cost grows with the square root of `number`.
std::vector<std::int64_t> divisorsOf(std::int64_t number);

/// "; the nearest valid values are 4 and 8": the neighbours of `value` in `valid`, which is in ascending
/// order. Empty if `valid` is.
std::string nearestValidText(std::int64_t value, std::span<const std::int64_t> valid);
/// The same for the positive multiples of `factor`.
std::string nearestMultiplesText(std::int64_t value, std::int64_t factor);

/// "5 does not divide `what`", with the nearest of the `valid` values.
Problem doesNotDivide(std::string_view where, std::int64_t value, const std::string& what,
                      std::span<const std::int64_t> valid);

}  // namespace rondo
