#pragma once

#include <vector>

namespace rondo {

/// The distance between ticks: 1, 2 or 5 times a power of ten, so that `range` has at most `most` steps. 0
/// when the range is empty or not finite.
double tickStep(double range, int most);
/// Multiples of `step` in [low, high]; at most 1,000.
std::vector<double> ticksBetween(double low, double high, double step);

}  // namespace rondo
