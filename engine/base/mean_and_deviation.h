#pragma once

#include <cmath>
#include <limits>
#include <span>

namespace rondo {

struct MeanAndDeviation {
    double mean = std::numeric_limits<double>::quiet_NaN();
    /// The sample standard deviation, which divides by n − 1. It is NaN for fewer than two values.
    double deviation = mean;

    static MeanAndDeviation of(std::span<const double> values) {
        MeanAndDeviation found;
        if (values.empty()) return found;
        // Sums start from the first value, so equal values have exactly that mean and no deviation.
        const auto count = static_cast<double>(values.size());
        double sum = 0, squares = 0;
        for (const double value : values) sum += value - values.front();
        found.mean = values.front() + sum / count;
        for (const double value : values) squares += (value - found.mean) * (value - found.mean);
        if (values.size() > 1) found.deviation = std::sqrt(squares / (count - 1));
        return found;
    }
};

}  // namespace rondo
