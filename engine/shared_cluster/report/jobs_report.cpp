#include "engine/shared_cluster/report/jobs_report.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/value_from.hpp>
#include <numeric>

#include "engine/base/plain_number.h"
#include "engine/base/version.h"

namespace rondo {

namespace json = boost::json;

namespace {

json::object goodputJson(const GoodputPoint& point) {
    return {{"global_batch", point.batch},
            {"samples_per_second", point.samplesPerSecond},
            {"efficiency", point.efficiency},
            {"goodput", point.goodput()}};
}

void addRunFigures(const PlannedJob& planned, const JobOutcome& outcome, json::object& job) {
    job["steps"] = planned.work;
    if (outcome.stepSeconds) job["step_seconds"] = *outcome.stepSeconds;
    job["uplink_bytes"] = outcome.uplinkBytes;
    if (!planned.goodput.empty()) {
        for (const auto& [key, value] : goodputJson(planned.goodput.front())) job[key] = value;
        json::array& curve = job["goodput_curve"].emplace_array();
        for (const GoodputPoint& point : std::span(planned.goodput).subspan(1))
            curve.push_back(goodputJson(point));
    }
    if (!outcome.trained) return;
    job["weights_sha256"] = outcome.trained->weightsSha256;
    if (outcome.trained->testAccuracy) job["test_accuracy"] = *outcome.trained->testAccuracy;
    job["resumes"] = outcome.trained->resumes;
}

json::object jobJson(const SimulatedJobs& jobs, int index) {
    const PlannedJob& planned = jobs.plan.jobs[index];
    const JobOutcome& outcome = jobs.outcome.jobs[index];
    json::object job(16);
    job["name"] = planned.name;
    job["devices"] = planned.devices;
    job["arrival_seconds"] = secondsOf(planned.arrival);
    job["start_seconds"] = secondsOf(outcome.start);
    job["end_seconds"] = secondsOf(outcome.end);
    job["completion_seconds"] = jobs.completionSeconds(index);
    for (std::size_t i = 0; i < kJobStates; ++i)
        if (const auto state = static_cast<JobState>(i);
            state <= JobState::Running || outcome.spent[i].count() > 0)
            job[std::string(nameOf(state)) + "_seconds"] = secondsOf(outcome.spent[i]);
    job["preemptions"] = outcome.preemptions;
    for (const auto& [key, count] : {std::pair{"migrations", outcome.migrations},
                                     {"failures", outcome.failures},
                                     {"checkpoints", outcome.checkpoints}})
        if (count > 0) job[key] = count;
    if (!outcome.runningOn.empty()) {
        json::array& fractions = job["time_fractions"].emplace_array();
        for (int type = 0; type < std::ssize(outcome.runningOn); ++type)
            fractions.emplace_back(timeFractionOn(jobs, index, type));
    }
    if (planned.run) addRunFigures(planned, outcome, job);
    return job;
}

json::object migrationJson(const JobsPlan& plan, const Migration& migration) {
    const std::optional<std::int64_t> breakEven = migration.breakEven();
    return {{"at_seconds", secondsOf(migration.at)},
            {"job", migration.job},
            {"by_policy", migration.byPolicy},
            {"from_devices", json::value_from(migration.from)},
            {"to_devices", json::value_from(migration.to)},
            {"bytes", migration.bytes},
            {"cost_seconds", migration.costSeconds},
            {"unit", plan.jobs[migration.job].run ? "step" : "second"},
            {"seconds_per_unit_before", migration.secondsPerUnitBefore},
            {"seconds_per_unit_after", migration.secondsPerUnitAfter},
            {"remaining_units", migration.remainingUnits},
            {"break_even_units", breakEven ? json::value(*breakEven) : json::value()},
            {"saved_seconds", migration.savedSeconds()}};
}

void addClusterFigures(const JobsOutcome& outcome, json::object& report) {
    report["mean_completion_seconds"] = outcome.meanCompletionSeconds;
    report["makespan_seconds"] = secondsOf(outcome.end);
    report["span_seconds"] = secondsOf(outcome.makespan());
    report["utilisation"] = outcome.utilisation;
    report["allocation"] = outcome.allocation;
    report["preemptions"] = preemptionsOf(outcome);
    report["failures"] = outcome.failures;
}

}  // namespace

std::int64_t preemptionsOf(const JobsOutcome& outcome) {
    return std::accumulate(outcome.jobs.begin(), outcome.jobs.end(), std::int64_t{0},
                           [](std::int64_t sum, const JobOutcome& job) { return sum + job.preemptions; });
}

double timeFractionOn(const SimulatedJobs& jobs, int job, int type) {
    const JobOutcome& outcome = jobs.outcome.jobs[job];
    const Nanoseconds time = outcome.runningOn.empty()
                                 ? outcome.spent[static_cast<std::size_t>(JobState::Running)]
                                 : outcome.runningOn[type];
    return secondsOf(time) / std::max(jobs.completionSeconds(job), 1e-9);
}

std::optional<FairShares> gavelAllocation(const SimulatedJobs& jobs) {
    if (jobs.plan.spec.scheduler.kind != PolicyKind::Gavel ||
        std::ranges::max_element(jobs.plan.jobs, {}, &PlannedJob::arrival)->arrival >=
            std::ranges::min_element(jobs.outcome.jobs, {}, &JobOutcome::end)->end)
        return std::nullopt;
    std::vector<int> all(jobs.plan.jobs.size());
    std::iota(all.begin(), all.end(), 0);
    return fairShares(jobs.plan, all);
}

std::vector<std::string> notesOf(const SimulatedJobs& jobs) {
    std::vector<std::string> notes = jobs.plan.notes;
    if (jobs.outcome.begin.count() > 0)
        notes.push_back("The makespan and utilisation count from the first arrival, at " +
                        roundedNumber(secondsOf(jobs.outcome.begin)) +
                        " s. The report has that makespan as span_seconds.");
    notes.insert(notes.end(), jobs.outcome.notes.begin(), jobs.outcome.notes.end());
    return notes;
}

json::object jobsReport(const SimulatedJobs& jobs) {
    const JobsPlan& plan = jobs.plan;
    json::object report{{"status", "finished"},
                        {kVersionKey, programVersion()},
                        {"name", plan.spec.name},
                        {"policy", nameOf(plan.spec.scheduler.kind)},
                        {"devices", plan.cluster.devices()}};
    addClusterFigures(jobs.outcome, report);
    json::array& types = report["device_types"].emplace_array();
    for (const DeviceType& type : plan.cluster.types)
        types.push_back({{"name", type.name}, {"speed", type.speed}});
    json::array& all = report["jobs"].emplace_array();
    all.reserve(plan.jobs.size());
    for (int job = 0; job < std::ssize(plan.jobs); ++job) all.push_back(jobJson(jobs, job));
    json::array& migrations = report["migrations"].emplace_array();
    for (const Migration& migration : jobs.outcome.migrations)
        migrations.push_back(migrationJson(plan, migration));
    if (const auto shares = gavelAllocation(jobs))
        report["gavel"] = {{"time_fractions", json::value_from(shares->time)},
                           {"min_throughput_ratio", shares->minRatio}};
    report["notes"] = json::value_from(notesOf(jobs));
    return report;
}

json::array toJson(std::span<const PolicyOutcome> policies) {
    json::array all;
    for (const PolicyOutcome& policy : policies) {
        json::object entry{{"policy", nameOf(policy.kind)}};
        if (policy.outcome) {
            addClusterFigures(*policy.outcome, entry);
            entry["notes"] = json::value_from(policy.outcome->notes);
        } else {
            entry["error"] = policy.outcome.error();
        }
        all.push_back(std::move(entry));
    }
    return all;
}

json::object toJson(const CheckpointSweep& sweep) {
    const FailureModel& model = sweep.model;
    json::array points;
    for (const CheckpointSweep::Point& point : sweep.points)
        points.push_back({{"interval_seconds", point.intervalSeconds},
                          {"useful", point.useful},
                          {"useful_error", point.usefulError},
                          {"useful_predicted", model.usefulFraction(point.intervalSeconds)},
                          {"saving", point.saving},
                          {"lost", point.lost},
                          {"restarting", point.restarting}});
    return {{"job", sweep.job},
            {"mtbf_seconds", model.mtbf},
            {"young_seconds", model.youngInterval()},
            {"daly_seconds", model.dalyInterval()},
            {"points", std::move(points)}};
}

}  // namespace rondo
