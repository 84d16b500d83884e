#pragma once

#include "engine/outside/profiler/replay.h"
#include "engine/results/report.h"

namespace rondo::profiler {

/// Even 1 Gbit/s carries this in 66 µs, which is about the latency of such a link.
inline constexpr std::int64_t kMaxLatencyBoundBytes = 8192;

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
