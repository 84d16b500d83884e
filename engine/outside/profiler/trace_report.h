#pragma once

#include "engine/outside/outside_run.h"
#include "engine/outside/profiler/traced_job.h"
#include "engine/outside/profiler/what_if.h"

namespace rondo::profiler {

/// The entry of OutsideReport::unknown that every trace has.
inline constexpr const char* kNotInAnyTrace = "A trace has no loss, single messages or link speeds.";

struct TraceOutcome {
    OutsideRun run;
    Report report;
};

/// What was measured, with the estimate for `change` if there is one, and for the usual remedies.
TraceOutcome measureJob(const TracedJob& job, const std::optional<WhatIf>& change, bool records);
/// The job as it would run after the change, labelled as an estimate.
TraceOutcome replayJob(TracedJob job, const WhatIf& change);

}  // namespace rondo::profiler
