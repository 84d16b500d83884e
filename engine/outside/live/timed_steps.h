#pragma once

#include "engine/outside/live/job_history.h"
#include "engine/outside/profiler/traced_job.h"

namespace rondo::live {

/// Steps of one attempt, including both ends.
struct StepRange {
    std::int64_t first = 0, last = 0;
    std::int64_t count() const { return last - first + 1; }
};

/// The consecutive steps from `first` on that all ranks have timed, in ranges that are short enough for one
/// alignment of their clocks. The last range is as long as possible.
std::vector<StepRange> timedRanges(const Attempt& attempt, std::int64_t first);

/// One of those ranges as a trace whose calls are matched. Its clock starts at `zero`.
profiler::TracedJob tracedJobOf(const Attempt& attempt, StepRange range, Micros zero);

}  // namespace rondo::live
