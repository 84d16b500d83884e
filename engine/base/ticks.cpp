#include "engine/base/ticks.h"

#include <cmath>

namespace rondo {

double tickStep(double range, int most) {
    if (!std::isfinite(range) || range <= 0 || most < 1) return 0;
    const double least = range / most;
    const double power = std::pow(10.0, std::floor(std::log10(least)));
    for (const double factor : {1.0, 2.0, 5.0}) {
        if (factor * power >= least * (1 - 1e-9)) return factor * power;
    }
    return 10 * power;
}

std::vector<double> ticksBetween(double low, double high, double step) {
    std::vector<double> ticks;
    if (!(step > 0) || !std::isfinite(low) || !std::isfinite(high)) return ticks;
    const double slack = step * 1e-6;
    // Multiplied instead of added up, because sums of 0.1 drift.
    for (double n = std::ceil((low - slack) / step); n * step <= high + slack && ticks.size() < 1000; ++n) {
        ticks.push_back(n == 0 ? 0.0 : n * step);
    }
    return ticks;
}

}  // namespace rondo
