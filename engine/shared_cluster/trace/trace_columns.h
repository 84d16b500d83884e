#pragma once

#include <optional>
#include <string>

#include "engine/shared_cluster/trace/trace_options.h"
#include "engine/shared_cluster/trace/trace_table.h"

namespace rondo {

/// The role of the columns in a table of jobs.
struct TraceColumns {
    using Index = std::optional<std::size_t>;
    Index arrival, devices, name;
    Index duration, start, end;        ///< either the first, or the other two
    Index recordedStart, recordedEnd;  ///< set even if there is a duration
    Index id, state;                   ///< tell finished jobs from job steps, repeated rows and running jobs
    bool devicesInPercent = false;     ///< Alibaba's plan_gpu is a percentage of one GPU
    Index instances;                   ///< set if the devices are given for each of a job's workers or nodes

    bool complete() const { return arrival && devices && (duration || end); }
};

/// Takes the columns that the options name, and guesses the others from their names. Throws BadInput if an
/// option names no column.
TraceColumns chooseTraceColumns(const TraceTable& trace, const TraceOptions& options);

/// True if a column with this name can have one of the roles.
bool isTraceColumnName(const std::string& name);
/// The unit in a name such as "runtime_min" or "Duration (h)", or else Auto.
TimeUnit timeUnitInName(const std::string& name);

}  // namespace rondo
