#pragma once

#include "engine/outside/live/timed_steps.h"
#include "engine/outside/profiler/trace_report.h"

namespace rondo::live {

RunSpec specOfWatched(const JobHistory& history, const std::string& name);

/// The steps on which the verdict rests: the latest timed ones after the warm-up. Empty if there are none.
std::optional<profiler::TracedJob> latestTimedSteps(const JobHistory& history);

/// `analysed` is the report of latestTimedSteps(), or of a GPU job's profiler window. A deadlocked job has
/// failed, although its processes still run.
Report reportOfWatched(const JobRecords& records, const JobHistory& history, const RunSpec& spec,
                       std::optional<Report> analysed);

}  // namespace rondo::live
