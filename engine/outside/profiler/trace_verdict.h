#pragma once

#include "engine/outside/profiler/replay.h"
#include "engine/results/report.h"

namespace rondo::profiler {

/// One Ethernet frame. A larger call may be limited by the bandwidth of a very slow link.
inline constexpr std::int64_t kMaxLatencyBoundBytes = 1500;

/// The rank for which the others wait longest at collectives, or at messages if there are no collectives.
struct LatestArrival {
    Rank rank;
    double fraction = 0;  ///< of all that waiting
};
std::optional<LatestArrival> latestArrivalIn(const TracedJob& job);

struct TraceVerdict {
    Bottleneck bottleneck;
    bool blamesHost = false;  ///< on all ranks or on a straggler
};
/// A cause that has a what-if costs what that gains. The replay follows each chain of waits to its origin.
TraceVerdict diagnoseTrace(const JobModel& model);

}  // namespace rondo::profiler
