#pragma once

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// By how much the clocks of two ranks may differ without that being noticed.
inline constexpr Time kClockNoise = 50'000;

Match::Member shortestOf(const TracedJob& job, const Match& match);

/// Adds matches for the kernels that have none, as in CUDA graphs: those of one kind that overlap and end
/// together are one call. Returns the number of these kernels.
std::size_t matchByTime(TracedJob& job);

}  // namespace rondo::profiler
