// Which files each command reads and writes. A new option that names a file is added here.
#include "app/command_line/command_files.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <set>

#include "app/command_line/jobs_command.h"
#include "app/command_line/program.h"
#include "app/command_line/study_request.h"
#include "engine/base/atomic_file.h"
#include "engine/base/typed_input.h"
#include "engine/outside/live/record_sources.h"
#include "engine/outside/profiler/trace_files.h"
#include "engine/outside/script/script_file.h"
#include "engine/settings/run_inputs.h"
#include "engine/shared_cluster/planned_run.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo::cli {

namespace {

struct CommandFiles {
    std::vector<OutputFile> outputs = {};
    std::vector<InputFile> inputs = {};
    /// Inputs that are named inside other inputs. Finding them takes time and may throw BadInput.
    std::function<std::vector<InputFile>()> indirectInputs = {};
};

CommandFiles filesOfSettings(const SettingsOptions& settings, std::vector<OutputFile> outputs) {
    return {std::move(outputs), {{"the run's settings or data", settings.file}}, [&settings] {
                std::vector<InputFile> inputs = inputsOf(load(settings));
                inputs.push_back({"the preset", settingsFile(settings.file)});
                return inputs;
            }};
}

CommandFiles filesOfTraining(const auto& options) {
    CommandFiles files =
        filesOfSettings(options.settings, {{"--record", options.output.record},
                                           {"--report", options.output.report},
                                           {"--weights", options.output.weights},
                                           {"--checkpoint", options.checkpoints.file, "--resume"}});
    files.inputs.push_back({"--resume", options.checkpoints.resume});
    return files;
}

std::vector<InputFile> inputsOfStudy(const StudyPlan& plan) {
    std::vector<InputFile> inputs;
    for (const RunSpec& spec : plan.runs().specs)
        for (InputFile& input : inputsOf(spec))
            if (std::ranges::none_of(inputs, [&](const InputFile& known) {
                    return known.path == input.path && known.reads == input.reads;
                }))
                inputs.push_back(std::move(input));
    return inputs;
}

CommandFiles filesOf(const RunOptions& options) {
    CommandFiles files = filesOfTraining(options);
    files.outputs.push_back({"--csv", options.csv});
    if (!isSweep(options)) return files;
    const StudyRequest request = StudyRequest::of(options);
    files.indirectInputs = [plan = request.plan] { return inputsOfStudy(plan); };
    for (const std::string& part : options.parts) files.inputs.push_back({"a part of the study", part});
    OutputFile& report = *std::ranges::find(files.outputs, "--report", &OutputFile::name);
    report.path = request.file;
    if (request.stored && request.stored->isSweep())
        report.mayReplace = files.inputs.front().name;
    else
        files.inputs.push_back({"the preset", settingsFile(options.settings.file)});
    return files;
}

CommandFiles filesOf(const BranchOptions& options) {
    return {{{"--record", options.output.record},
             {"--report", options.output.report},
             {"--weights", options.output.weights}},
            {{"the run to branch from", options.settings.file}}};
}

std::vector<InputFile> inputsOfJobs(const JobsPlan& plan) {
    std::vector<InputFile> inputs;
    std::set<const ResolvedRun*> seen;
    for (std::size_t job = 0; job < plan.jobs.size(); ++job) {
        const ResolvedRun* run = plan.jobs[job].run.get();
        if (!run || !seen.insert(run).second) continue;
        inputs.push_back({"a job's run", runFileOf(plan.spec.jobs[job])});
        std::ranges::move(inputsOf(run->spec()), std::back_inserter(inputs));
    }
    return inputs;
}

/// The outermost folder that must be created for `folder` to exist; empty if it exists already.
std::string firstMissingFolder(const std::string& folder) {
    std::filesystem::path path;
    std::error_code error;
    for (const std::filesystem::path& part : std::filesystem::path(folder).lexically_normal())
        if (!std::filesystem::exists(path /= part, error)) return path.string();
    return {};
}

CommandFiles filesOf(const JobsOptions& options) {
    const OutputOptions& output = options.output;
    CommandFiles files{{{"--record", output.record}, {"--report", output.report}},
                       {{"the cluster's settings or jobs", jobsFile(options.settings.file)}},
                       [&options] { return inputsOfJobs(loadJobs(options.settings)); }};
    if (std::error_code error; std::filesystem::is_directory(output.weights, error))
        for (const int job : trainedJobs(loadJobs(options.settings)))
            files.outputs.insert(files.outputs.end(), {"--weights", jobWeightsFile(output.weights, job)});
    else
        files.outputs.push_back({"--weights", firstMissingFolder(output.weights)});
    return files;
}

CommandFiles filesOf(const LaunchOptions& options) {
    return {{{"--record", options.output.record}},
            {{"the script", options.script}, {"--like", options.like}}};
}

CommandFiles filesOf(const ExerciseOptions& options) {
    const auto isScript = [](std::string_view name) {
        return !scriptStem(std::string(name)).empty() || name.ends_with(".zip");
    };
    return {{{"--record", options.output.record}, {"--csv", options.csv}},
            {{"the solution", options.path}, {"a submission", options.path, isScript, 3}}};
}

CommandFiles filesOf(const LessonGradeOptions& options) {
    const auto isAnswers = [](std::string_view name) {
        return name.ends_with(".json") || name.ends_with(".zip");
    };
    CommandFiles files{{{"--csv", options.csv}},
                       {{"the answers", options.folder}, {"an answers file", options.folder, isAnswers, 3}}};
    for (const std::string& lesson : options.lessons) files.inputs.push_back({"--lesson", lesson});
    return files;
}

CommandFiles filesOf(const FollowOptions& options) {
    return {{{"--record", options.output.record}},
            {{"the job's records", options.folder, live::isRecordFile, 0}}};
}

CommandFiles filesOf(const ProfilerTraceOptions& options) {
    CommandFiles files{{{"--record", options.output.record}}};
    for (const std::string& path : options.paths)
        files.inputs.insert(files.inputs.end(),
                            {{"a trace", path},
                             {"a trace", path, profiler::hasTraceSuffix, profiler::kTraceFolderDepth},
                             {"the job's records", path, live::isRecordFile, 0}});
    return files;
}

CommandFiles filesOf(const HostOptions& options) {
    CommandFiles files = filesOfTraining(options);
    files.outputs.push_back({"--fingerprint", options.fingerprint});
    files.outputs.push_back({"--save-simulation", options.simulation});
    files.inputs.push_back({"--hosts", options.hosts});
    return files;
}

CommandFiles filesOf(const ProfileOptions& options) {
    return filesOfSettings(options.settings, {{"--out", options.out}});
}

CommandFiles filesOf(const WatchOptions& options) {
    return {{{"--record", options.record}}, {{"--fingerprint", options.fingerprint}}};
}

CommandFiles filesOf(const ScheduleOptions& options) {
    return {{{"--svg", options.svg}, {"--csv", options.csv}},
            {{"--file", options.file}, {"--times", options.timesFile}}};
}

CommandFiles filesOf(const PlanOptions& options) {
    return {{{"--save", options.save}},
            {{"--model", options.model}, {"--model", options.model + "/config.json"}}};
}

CommandFiles filesOf(const ExportOptions& options) {
    namespace fs = std::filesystem;
    if (options.out == "-") return {};
    std::string out = options.out;
    if (sameName(options.to, "tensorboard")) {
        // --out is a folder, which the export creates if it is missing.
        std::error_code error;
        if (!fs::is_directory(out, error)) return {};
        out += "/events.out.tfevents." + fs::path(options.file).stem().string();
    }
    CommandFiles files{{{"--out", out}}, {{"the recording", options.file}}};
    for (const std::string& part : options.parts) files.inputs.push_back({"a part of the study", part});
    return files;
}

CommandFiles filesOf(const ExportModelOptions& options) {
    if (options.out == "-") return {};
    return {{{"--out", options.out}},
            {{"the model", options.file}, {"--settings", options.settings}, {"--data", options.data}},
            [&options] {
                const SavedModel model = modelIn(options.file, options.settings, options.data);
                return model.trained ? inputsOf(model.trained->data) : std::vector<InputFile>();
            }};
}

/// The other commands only print.
CommandFiles filesOf(const auto& /*options*/) {
    return {};
}

}  // namespace

void checkFilesOf(const Command& command) {
    CommandFiles files = std::visit([](const auto& options) { return filesOf(options); }, command);
    Problems problems = checkOutputs(files.outputs, files.inputs);
    if (problems.empty() && files.indirectInputs && replacesFiles(files.outputs))
        problems = checkOutputs(files.outputs, files.indirectInputs());
    if (!problems.empty()) throw BadInput(std::move(problems));
    for (const OutputFile& output : files.outputs)
        if (!output.path.empty()) AtomicFile::removeLeftovers(output.path);
}

}  // namespace rondo::cli
