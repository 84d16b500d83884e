#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <ratio>

namespace rondo {

using Nanoseconds = std::chrono::nanoseconds;  ///< what events carry: time since the start of the run

/// Time of a monotonic clock, which has nothing to do with the time of day.
inline Nanoseconds steadyNow() {
    return std::chrono::steady_clock::now().time_since_epoch();
}

/// Virtual time. Integers, so that sums don't depend on their order; picoseconds, so that a byte on a 100
/// Gbit/s link (80 ps) is exact. Holds 106 days.
using Picoseconds = std::chrono::duration<std::int64_t, std::pico>;

inline double secondsOf(Nanoseconds t) {
    return std::chrono::duration<double>(t).count();
}
inline double secondsOf(Picoseconds t) {
    return std::chrono::duration<double>(t).count();
}
/// The longest virtual run. Half of what the type holds, so that the sum of two times never overflows.
inline constexpr Picoseconds kLongestRun{
    std::chrono::duration_cast<Picoseconds>(std::chrono::hours(24 * 50))};
/// Rounded to the nearest picosecond; at most ±kLongestRun.
inline Picoseconds picosecondsOf(double seconds) {
    const double limit = static_cast<double>(kLongestRun.count());
    const double exact = std::clamp(seconds * 1e12, -limit, limit);
    return Picoseconds{static_cast<std::int64_t>(exact + (exact < 0 ? -0.5 : 0.5))};
}
/// The real time that `runTime` lasts in slow motion.
inline Nanoseconds realTimeOf(Nanoseconds runTime, double slowMotion) {
    const double limit = static_cast<double>(Nanoseconds::max().count()) / 4;
    const double real = std::clamp(static_cast<double>(runTime.count()) * slowMotion, -limit, limit);
    return slowMotion == 1 ? runTime : Nanoseconds{static_cast<std::int64_t>(real)};
}
/// The run time that passes during `realTime` in slow motion; at most kLongestRun.
inline Nanoseconds runTimeOf(Nanoseconds realTime, double slowMotion) {
    return std::min(realTimeOf(realTime, 1 / slowMotion),
                    std::chrono::duration_cast<Nanoseconds>(kLongestRun));
}
inline Nanoseconds nanosecondsOf(Picoseconds t) {
    return std::chrono::duration_cast<Nanoseconds>(t);
}

}  // namespace rondo
