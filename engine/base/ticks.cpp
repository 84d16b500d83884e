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
    const double first = std::ceil((low - slack) / step);
    while (ticks.size() < 1000) {
        const double n = first + static_cast<double>(ticks.size());
        if (n * step > high + slack) break;
        ticks.push_back(n == 0 ? 0.0 : n * step);
    }
    return ticks;
}

}  // namespace rondo
