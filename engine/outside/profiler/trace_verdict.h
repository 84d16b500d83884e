#pragma once

#include "engine/outside/profiler/replay.h"
#include "engine/results/report.h"

namespace rondo::profiler {

/// The rank that most often arrives last at collectives, or at messages if there are no collectives.
struct LatestArrival {
    Rank rank;
    std::int64_t times = 0, of = 0;
};
std::optional<LatestArrival> latestArrivalIn(const TracedJob& job);

struct TraceVerdict {
    Bottleneck bottleneck;
    bool blamesHost = false;  ///< on all ranks or on a straggler
};
/// A cause that has a what-if costs what that gains. The replay follows each chain of waits to its origin.
TraceVerdict diagnoseTrace(const JobModel& model);

}  // namespace rondo::profiler
