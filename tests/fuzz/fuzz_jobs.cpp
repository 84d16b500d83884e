#include <stdexcept>

#include "engine/base/json/read_json.h"
#include "engine/exports/jobs_export.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/shared_cluster/report/jobs_report.h"
#include "engine/shared_cluster/trace/job_trace.h"
#include "tests/fuzz/targets.h"

namespace fuzz_jobs {

using namespace rondo;
using namespace rondo::fuzz;

/// A recording that is accepted can be reported, exported and written again; settings that are accepted are
/// the same when they are written and read again; a table that is accepted can be simulated.
static void check(Input input) {
    if (const auto jobs = decodeJobs(input)) {
        require(!jobsReport(*jobs).empty());
        for (const auto write : {jobsCsv, jobSpansCsv, jobsPerfetto, jobsSvg}) require(!write(*jobs).empty());
        const auto again = decodeJobs(encodeJobs(*jobs));
        require(again && again->outcome == jobs->outcome);
    }
    if (const auto spec = jobsSpecFrom(readTypedJson(textOf(input)).value)) {
        const auto again = jobsSpecFrom(toJson(*spec));
        require(again && *again == *spec);
        planJobs(*spec);
    }
    try {
        JobTrace trace = readJobTrace(parseTraceTable("trace.csv", std::string(textOf(input))), {});
        sizeClusterForJobs(trace.spec);
        require(planJobs(std::move(trace.spec)).ok());
    } catch (const BadInput& bad) {
        require(!bad.problems().empty());
    }
}

static std::vector<std::string> seeds() {
    const std::string settings =
        R"({"cluster": {"machines": 2, "devices_per_machine": 2, "overrides": [{"machine": 1, "speed": 2}]},
        "scheduler": {"kind": "gavel"}, "migration": {"moves": [{"at_seconds": 0.5, "machine": 0}]},
        "failures": {"planned": [{"at_seconds": 2}]},
        "jobs": [{"seconds": 4, "speeds": [{"type": "GPU"}]}, {"devices": 2, "run": {"stop": {"steps": 1}}}]})";
    const auto jobs = simulateJobs(*jobsSpecFrom(readJson(settings).value), {.history = true});
    if (!jobs) throw std::runtime_error(jobs.error());
    return {
        settings, seedOf(encodeJobs(*jobs)), "submit,gpus,duration\n1/2/2024 1:00 PM,1,1h30m\n",
        "JobID Submit              Elapsed    AllocTRES\n----- ------------------- ---------- ----------\n"
        "1     2024-01-31T12:00:00 1-00:00:05 gres/gpu=2\n1.0   Unknown             00:05      cpu=1,mem+\n"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_jobs
