#pragma once

#include <span>
#include <string>

#include "engine/shared_cluster/trace/recorded_outcome.h"
#include "engine/shared_cluster/trace/trace_values.h"

namespace rondo {

/// The times of all rows of a table of jobs, in seconds.
struct TraceTimes {
    TraceValues arrivals, durations;
    TraceValues starts, ends;     ///< without rows if the table does not record them
    bool fromStartToEnd = false;  ///< the durations do not come from a column of their own
    std::string contradiction;    ///< a note, if the duration column disagrees with start and end
};
/// The columns must be complete. Throws BadInput and DataCancelled.
TraceTimes readJobTimes(const TraceTable& trace, const TraceColumns& columns, const TraceOptions& options,
                        const LoadWatch& watch);

/// `jobs` were read from `rows`.
RecordedOutcome recordedOutcomeOf(const TraceTimes& times, std::span<const std::size_t> rows,
                                  std::span<const JobSpec> jobs);

}  // namespace rondo
