#pragma once

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// Matches the k-th collective of a group and step across the ranks, and each send with its receive. Kernels
/// that name neither are matched if they end together. Each call is then divided into waiting and transfer.
/// Clocks are shifted only if they have no common origin or contradict the calls, because the ends of Gloo's
/// calls differ even on one host.
void matchCalls(TracedJob& job, bool hasCommonClock);

/// True if some rank only receives or only sends between two computations. In a ring, it does both.
bool isPipeline(const TracedJob& job);

}  // namespace rondo::profiler
