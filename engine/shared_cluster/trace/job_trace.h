#pragma once

#include <string>
#include <vector>

#include "engine/shared_cluster/trace/recorded_outcome.h"
#include "engine/shared_cluster/trace/trace_options.h"
#include "engine/shared_cluster/trace/trace_table.h"

namespace rondo {

/// The plain jobs of a table, in the order of its rows. The first of them arrives at time 0.
struct JobTrace {
    JobsSpec spec;                   ///< with the default cluster
    std::vector<std::string> notes;  ///< the columns that were used, and the rows that were skipped
    RecordedOutcome recorded;
};
/// Throws BadInput and DataCancelled.
JobTrace readJobTrace(const TraceTable& trace, const TraceOptions& options, const LoadWatch& watch = {});

/// Sets the number of machines for plain jobs that come without a cluster, and returns a note that says so.
std::string sizeClusterForJobs(JobsSpec& spec);

/// True if the names at the top of this file include an arrival, a number of GPUs and a duration.
bool looksLikeJobTrace(const std::string& path);

}  // namespace rondo
