#pragma once

#include "engine/base/result.h"
#include "engine/outside/profiler/traced_job.h"
#include "engine/results/outside_report.h"

namespace rondo::profiler {

/// A change to a traced job. The default changes nothing.
struct WhatIf {
    bool noStraggler = false;  ///< in each step, no rank needs longer for its own work than the median rank
    double bandwidth = 1, speed = 1;
    bool overlap = false;  ///< a rank waits for a transfer only if its link has had no time for it

    /// Combines the values of --what-if.
    static Result<WhatIf> parse(const std::vector<std::string>& changes);
};

/// Replays the measured durations along their dependencies: a call's transfer starts when its last member has
/// arrived, and a rank continues when the call that it needs has ended.
WhatIfEstimate estimate(const TracedJob& job, const WhatIf& change);
/// Gives the job the times of that replay.
void applyWhatIf(TracedJob& job, const WhatIf& change);

/// The mean over ranks and steps.
double meanStepSeconds(const TracedJob& job);

}  // namespace rondo::profiler
