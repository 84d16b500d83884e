#include "app/command_line/jobs_command.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "app/command_line/interrupt.h"
#include "app/command_line/jobs_text.h"
#include "app/command_line/preset_lookup.h"
#include "app/command_line/program.h"
#include "engine/base/plain_number.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/settings/described.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_examples.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/shared_cluster/report/jobs_report.h"
#include "engine/shared_cluster/trace/job_trace.h"

namespace rondo::cli {

namespace {

bool describesSingleRun(boost::json::value& json) {
    return !isJobsDocument(json) &&
           std::ranges::any_of(std::array{"workers", "model", "algorithm", "stop", "task"},
                               [&](const char* key) { return findSetting(json, key) != nullptr; });
}

/// Assignments to `trace` say how the table is read, and the others change its cluster and jobs.
JobsPlan planOfTrace(const std::string& file, std::string bytes,
                     const std::vector<std::string>& assignments) {
    std::vector<std::string> ofTrace, ofCluster;
    for (const std::string& assignment : assignments)
        (sameName(assignment.substr(0, assignment.find_first_of(".=")), "trace") ? ofTrace : ofCluster)
            .push_back(assignment);
    TraceOptions options;
    Problems problems;
    readDescribed([&](SpecVisitor& v) { options.describe(v); },
                  valueOrThrow(withAssignments(boost::json::object(), ofTrace)).as_object(), problems);
    if (!problems.empty()) throw BadInput(std::move(problems));

    JobTrace trace = readJobTrace(parseTraceTable(file, std::move(bytes)), options);
    boost::json::value json = toJson(trace.spec);
    json.as_object().erase("cluster");
    json = valueOrThrow(withAssignments(std::move(json), ofCluster));
    JobsSpec spec = valueOrThrow(jobsSpecFrom(json));
    if (!findSetting(json, "cluster.machines"))
        trace.notes.push_back(sizeClusterForJobs(spec) + " Use --set cluster.machines=N to change that.");
    if (ofTrace.empty())
        trace.notes.front() +=
            " To choose other columns, use --set trace.arrival=COLUMN, trace.devices or trace.duration.";
    trace.notes.push_back(trace.recorded.text([](double seconds) { return roundedNumber(seconds) + " s"; }));
    JobsPlan plan = valueOrThrow(planJobs(std::move(spec)));
    plan.notes.insert(plan.notes.begin(), trace.notes.begin(), trace.notes.end());
    return plan;
}

JobsPlan readJobsPlan(const SettingsOptions& options) {
    const std::string file = jobsFile(options.file);
    std::string bytes = valueOrThrow(beginningOf(file, kMaxTraceBytes + 1));
    if (isTraceText(file, bytes)) return planOfTrace(file, std::move(bytes), options.assignments);
    boost::json::value json = valueOrThrow(parseJobsJson(file, std::move(bytes)));
    if (describesSingleRun(json))
        throw BadInput(Problem{
            options.file, "this describes a single run; use rondo-cli run, or name it as a job's \"run\""});
    json = valueOrThrow(withAssignments(std::move(json), options.assignments));
    return valueOrThrow(planJobs(valueOrThrow(jobsSpecFrom(json))));
}

void makeWeightsFolder(const std::string& folder, const JobsPlan& plan) {
    if (folder.empty()) return;
    if (trainedJobs(plan).empty())
        throw BadInput(Problem{"--weights",
                               "no job trains, so there are no weights to save; give a job \"train\": true"});
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (error)
        throw BadInput(Problem{"--weights", "cannot create the folder " + folder + ": " + error.message()});
}

struct JobsResults {
    SimulatedJobs jobs;
    std::vector<PolicyOutcome> policies = {};
    std::optional<CheckpointSweep> sweep = {};

    std::string json() const {
        boost::json::object report = jobsReport(jobs);
        if (!policies.empty()) report["policies"] = toJson(policies);
        if (sweep) report["checkpoint_sweep"] = toJson(*sweep);
        return prettyPrint(std::move(report)) + "\n";
    }
    std::string text() const {
        return jobsText(jobs) + (policies.empty() ? "" : policiesText(policies, jobs.outcome)) +
               (sweep ? sweepText(*sweep, jobs.plan) : "");
    }
};

/// Empty if Ctrl-C has stopped it.
std::optional<JobsResults> computeJobsResults(const JobsOptions& options, const JobsPlan& plan,
                                              const JobTrainer& train) {
    std::stop_source stopping;
    const std::stop_token stop = stopping.get_token();
    const Interrupt interrupt([&] { stopping.request_stop(); });
    JobsResults results{{plan, {}}};
    try {
        if (options.sweepCheckpoints) results.sweep = valueOrThrow(sweepCheckpointInterval(plan, stop));
        results.jobs.outcome =
            valueOrThrow(simulateJobs(plan, {.history = !options.output.record.empty(), .stop = stop}));
        if (options.compare) results.policies = comparePolicies(plan, {.stop = stop});
        for (const int job : trainedJobs(plan))
            results.jobs.outcome.jobs[job].trained = train(results.jobs, job, stop);
    } catch (const std::exception&) {
        if (!stop.stop_requested()) throw;
    }
    if (stop.stop_requested()) return std::nullopt;
    return results;
}

}  // namespace

std::string jobsExampleFile(const std::string& name) {
    for (const JobsExample& example : jobsExamples(resourcesFolder()))
        if (sameName(example.name, name)) return example.file;
    return {};
}

std::string jobsFile(const std::string& written) {
    std::error_code error;
    const bool exists = std::filesystem::exists(written, error);
    if (exists && !std::filesystem::is_directory(written, error)) return written;
    if (std::string example = jobsExampleFile(written); !example.empty()) return example;
    if (std::string preset = presetFileFor(written); !preset.empty()) return preset;
    if (exists || written.find('/') != std::string::npos || written.ends_with(".json")) return written;
    std::string names;
    for (const JobsExample& example : jobsExamples(resourcesFolder()))
        names.append(names.empty() ? "; the examples are " : ", ").append(example.name);
    throw BadInput(Problem{written, "no such file or example" + names});
}

const JobsPlan& loadJobs(const SettingsOptions& options) {
    static const JobsPlan plan = readJobsPlan(options);
    return plan;
}

std::vector<int> trainedJobs(const JobsPlan& plan) {
    std::vector<int> jobs;
    for (int job = 0; job < std::ssize(plan.jobs); ++job)
        if (plan.spec.jobs[job].train) jobs.push_back(job);
    return jobs;
}

std::string jobWeightsFile(const std::string& folder, int job) {
    return (std::filesystem::path(folder) / ("job-" + std::to_string(job) + ".safetensors")).string();
}

bool needsTrainer(const JobsOptions& options) {
    std::error_code error;
    return std::filesystem::is_other(options.settings.file, error) ||
           !trainedJobs(loadJobs(options.settings)).empty();
}

int jobsCommand(const JobsOptions& options, const JobTrainer& train) {
    const OutputOptions& output = options.output;
    const JobsPlan& plan = loadJobs(options.settings);
    makeWeightsFolder(output.weights, plan);
    const std::optional<JobsResults> results = computeJobsResults(options, plan, train);
    if (!results) {
        std::fputs("\nrondo-cli: stopped before all jobs had finished, so there is no report or recording\n",
                   stderr);
        return kRunFailed;
    }
    // Files come before standard output, whose reader may be gone.
    const Problems unwritten =
        output.record.empty() ? Problems() : writeJobsRecording(output.record, results->jobs);
    if (!unwritten.empty()) std::fprintf(stderr, "rondo-cli: %s\n", textOf(unwritten).c_str());
    const std::string report = output.json || !output.report.empty() ? results->json() : std::string();
    const bool reported = output.report.empty() || writeFile(output.report, report);
    const bool printed = output.json ? print(report) : print(results->text());
    return unwritten.empty() && reported && printed ? kDone : kRunFailed;
}

}  // namespace rondo::cli
