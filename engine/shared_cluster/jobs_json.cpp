#include "engine/shared_cluster/jobs_json.h"

#include <boost/json/serialize.hpp>
#include <filesystem>
#include <unordered_map>

#include "engine/base/json/read_json.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/settings/described.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/trace_advice.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::size_t kMaxJobsFileBytes = 64'000'000;

template <class Value>
Value* memberNamed(Value& object, std::string_view key) {
    if (object.is_object())
        for (auto& member : object.get_object())
            if (sameName(member.key(), key)) return &member.value();
    return nullptr;
}

void resolveRunPaths(json::array& jobs, const std::string& folder) {
    std::unordered_map<std::string, json::value> resolved;
    for (json::value& job : jobs) {
        json::value* run = memberNamed(job, "run");
        if (!run) continue;
        const auto [entry, added] = resolved.try_emplace(json::serialize(*run));
        if (resolved.size() > JobsLimits::runs) return;  // planJobs() refuses so many
        if (added && run->is_string()) {
            // A folder beside the file must not hide a preset of the same name.
            const std::string path = resolvedPath(run->get_string(), folder);
            std::error_code error;
            entry->second = std::filesystem::is_directory(path, error) ? *run : json::value(path);
        } else if (added) {
            entry->second = withPathsFrom(*run, folder);
        }
        *run = entry->second;
    }
}

}  // namespace

bool isJobsDocument(const json::value& json) {
    const json::value* cluster = memberNamed(json, "cluster");
    return memberNamed(json, "jobs") || (cluster && memberNamed(*cluster, "machines"));
}

Problems firstProblems(Problems problems) {
    constexpr std::size_t kListed = 20;
    if (problems.size() <= kListed) return problems;
    problems.resize(kListed);
    problems.push_back({"", "there are more problems; only the first 20 are listed"});
    return problems;
}

Result<JobsSpec> jobsSpecFrom(const json::value& json) {
    if (!json.is_object())
        return Problem{"", shown(json) + ", expected an object with a cluster and its jobs"};
    JobsSpec spec;
    Problems problems;
    readDescribed([&](SpecVisitor& v) { spec.describe(v); }, json.get_object(), problems);
    if (!problems.empty()) return firstProblems(std::move(problems));
    for (JobSpec& job : spec.jobs)
        if (job.run == "") job.run = nullptr;  // an emptied field of the form
    return spec;
}

Result<json::value> loadJobsJson(const std::string& file) {
    auto bytes = beginningOf(file, kMaxJobsFileBytes + 1);
    return bytes ? parseJobsJson(file, std::move(bytes).value()) : bytes.problems();
}

Result<json::value> parseJobsJson(const std::string& file, std::string bytes) {
    if (auto problem = jsonTraceProblem(file, bytes)) return *std::move(problem);
    if (bytes.size() > kMaxJobsFileBytes)
        return Problem{file + ": jobs",
                       "the file is larger than 64 MB, which is the limit; it may list at most " +
                           std::to_string(JobsLimits::jobs) + " jobs"};
    auto value = parseSettingsFile(file, std::move(bytes));
    if (!value) return value;
    const std::string folder = std::filesystem::path(file).parent_path().string();
    if (json::value* jobs = memberNamed(*value, "jobs"); jobs && jobs->is_array())
        resolveRunPaths(jobs->get_array(), folder.empty() ? "." : folder);
    return value;
}

json::value toJson(const JobsSpec& spec) {
    JobsSpec copy = spec;  // visitors may change what they visit; this one doesn't
    return writeDescribed([&](SpecVisitor& v) { copy.describe(v); });
}

std::vector<FormRow> formRows(const JobsSpec& spec) {
    JobsSpec copy{spec.name,      spec.seed,     spec.cluster,    spec.scheduler,
                  spec.migration, spec.failures, spec.checkpoint, {}};
    std::vector<FormRow> rows = formRowsOf([&](SpecVisitor& v) { copy.describe(v); });
    rows.pop_back();  // the empty list of jobs
    return rows;
}

std::vector<FormRow> formRows(const JobSpec& job, std::size_t index) {
    JobSpec copy = job;
    return formRowsOf([&](SpecVisitor& v) { copy.describe(v); }, "jobs." + std::to_string(index) + '.');
}

}  // namespace rondo
