#pragma once

#include "engine/outside/profiler/rank_timeline.h"

namespace rondo::profiler {

/// The rank that most often arrives last at collectives, or at messages if there are no collectives.
struct LatestArrival {
    Rank rank;
    std::int64_t times = 0, of = 0;
};
std::optional<LatestArrival> latestArrivalIn(const TracedJob& job);

/// `evidence` is in the order of the job's ranks.
Bottleneck diagnoseTrace(const TracedJob& job, const std::vector<RankEvidence>& evidence,
                         const Report& report);

}  // namespace rondo::profiler
