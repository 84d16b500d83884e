#include "engine/jobs/jobs_plan.h"

#include <cmath>

#include "engine/algorithms/theory/predict.h"
#include "engine/model/cost_model.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

// TEMPORARY: no validation, presets, `set`, default memory or noise scale yet.
Result<JobsPlan> planJobs(JobsSpec spec) {
    JobsPlan plan{.spec = std::move(spec)};
    plan.cluster = ClusterLayout(plan.spec.cluster);
    for (const JobSpec& given : plan.spec.jobs) {
        PlannedJob job{.name = given.name.empty() ? "Job " + std::to_string(plan.jobs.size()) : given.name,
                       .arrival = Nanoseconds{std::llround(given.arrivalSeconds * 1e9)},
                       .devices = static_cast<int>(given.devices.value_or(1)),
                       .work = std::llround(given.seconds.value_or(0) * 1e9),
                       .hostTime = Nanoseconds{std::llround(given.hostMs * 1e6)},
                       .memoryGb = given.memoryGb.value_or(0),
                       .stepMemoryGb = given.stepMemoryGb.value_or(0),
                       .stateBytes = given.stateMb.value_or(0) * 1e6};
        for (const DeviceType& type : given.speeds.empty() ? std::vector<DeviceType>() : plan.cluster.types) {
            job.speeds.push_back(type.speed);
            for (const JobSpeed& speed : given.speeds)
                if (speed.type == type.name) job.speeds.back() = speed.speed;
        }
        if (given.run.is_object()) {
            const auto run = resolvedRunFrom(given.run);
            if (!run) return run.problems();
            job.run = std::make_shared<ResolvedRun>(*run);
            job.devices = static_cast<int>(run->spec().workers);
            const Prediction prediction = predict(*run);
            job.work = *prediction.steps;
            job.unit = Nanoseconds{std::llround(*prediction.stepSeconds * 1e9)} + job.hostTime;
            job.shares = plan.spec.scheduler.jobsPerDevice > 1 && traitsOf(run->spec()).hasStepBoundary();
            if (!given.stateMb)
                job.stateBytes = 4.0 * static_cast<double>(prediction.parameters) *
                                 (1 + optimizerFloats(run->spec().optimizer));
        }
        plan.jobs.push_back(std::move(job));
    }
    return plan;
}

}  // namespace rondo
