#pragma once

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// Matches the k-th collective of a group and step across the ranks, and each send with its receive. The
/// shortest duration is the transfer, and the other members waited for its rank. Clocks are shifted only if
/// they have no common origin or violate causality, because the ends of Gloo's calls differ even on one host.
void matchCalls(TracedJob& job, bool hasCommonClock);

}  // namespace rondo::profiler
