#pragma once

#include <algorithm>
#include <cstdint>

namespace rondo::ui {

/// The stored micro-batches at full height. That is all of a step's, so that schedules share one scale,
/// unless the `peak` of the run would then be too low to see.
inline double activationScale(double peak, std::int64_t microBatches) {
    constexpr double kMostRoom = 8;
    return std::clamp(static_cast<double>(microBatches), peak, kMostRoom * peak);
}

}  // namespace rondo::ui
