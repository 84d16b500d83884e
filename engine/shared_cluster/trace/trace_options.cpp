#include "engine/shared_cluster/trace/trace_options.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

void TraceOptions::describe(SpecVisitor& v) {
    v.group({"trace", "Job trace", "How a table of jobs is read"}, [&] {
        v.text({"arrival", "Arrival", "The column with the time at which a job was submitted"}, arrival);
        v.text({"devices", "Devices", "The column with a job's number of GPUs, or with Slurm's TRES"},
               devices);
        v.text({"instances", "Instances",
                "The column with a job's number of workers or nodes, if the devices are given for each"},
               instances);
        v.text({"duration", "Duration", "The column with a job's running time"}, duration);
        v.text({"start", "Start", "The column with a job's start, for a duration from start to end"}, start);
        v.text({"end", "End", "The column with a job's end, for a duration from start to end"}, end);
        v.text({"name", "Name", "The column with a job's name"}, name);
        choose(v, {"time_unit", "Time unit", "The unit of plain numbers in arrival, start and end"},
               timeUnit);
        choose(v, {"duration_unit", "Duration unit", "The unit of plain numbers in the duration"},
               durationUnit);
        choose(v, {"date_order", "Date order", "Whether 03/04/2024 has the day or the month first"},
               dateOrder);
        v.integer({"max_jobs", "Max jobs", "Only this many jobs are read, in order of arrival"}, maxJobs,
                  {1, JobsLimits::jobs});
    });
}

}  // namespace rondo
