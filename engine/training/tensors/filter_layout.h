#pragma once

#include <cstdint>

namespace rondo {

/// The weights of a convolution. A filter is stored as [channels, taps], or as [taps, channels] in the
/// channels-last layout.
struct FilterShape {
    std::int64_t filters = 0, channels = 0, taps = 0;
};

// Both use the calling thread's team.
void copyToChannelsLast(const float* from, float* to, FilterShape shape);
void addFromChannelsLast(const float* from, float* to, FilterShape shape);

}  // namespace rondo
