#pragma once

#include <map>

#include "engine/outside/outside_run.h"
#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// What the verdict needs to know about a rank, beyond its time split.
struct RankEvidence {
    std::map<Phase, Time> computing;
    Time loading = 0;                       ///< in a DataLoader, with nothing else going on
    Time copying = 0;                       ///< in memory copies that computation did not hide
    Time blocked = 0;                       ///< in transfers and waits that computation did not hide
    Time inPipeline = 0;                    ///< the part of that in which it waited for a send or receive
    std::map<std::size_t, Time> waitedFor;  ///< in collectives, by the index of the last rank
    std::optional<double> overlap;
};

/// Adds a rank's lanes to the run. Each instant of the compute lane goes to the first that applies:
/// computation, transfer, waiting, a memory copy, a scope on the CPU, or else idle time.
RankEvidence addTimeline(const TracedJob& job, const RankTrace& trace, OutsideRun& run);

}  // namespace rondo::profiler
