#pragma once

#include "engine/outside/outside_run.h"
#include "engine/outside/profiler/time_use.h"

namespace rondo::profiler {

/// Adds a rank's lanes to the run. With `showsHost`, each gap in which the GPU waits for the CPU becomes an
/// idle wait whose peer is the rank itself.
void addTimeline(const TracedJob& job, const RankTrace& trace, const TimeUse& use, bool showsHost,
                 OutsideRun& run);

}  // namespace rondo::profiler
