#pragma once

#include <string>

#include "engine/shared_cluster/jobs_outcome.h"

namespace rondo {

// A simulated cluster as the bytes of a file for another program. All but jobsCsv need its history.

/// A table with a row for each job (RFC 4180).
std::string jobsCsv(const SimulatedJobs& jobs);
/// A table with a row for each time in which a job's state and devices stay the same.
std::string jobSpansCsv(const SimulatedJobs& jobs);
/// A trace for ui.perfetto.dev (.pftrace), with a track for each job and for each worker of a run.
std::string jobsPerfetto(const SimulatedJobs& jobs);
/// A Gantt chart of the first 100 jobs. What is narrower than a pixel is merged.
std::string jobsSvg(const SimulatedJobs& jobs);

}  // namespace rondo
