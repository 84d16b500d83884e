#include "app/cli/lesson_runs.h"

#include <unistd.h>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <stdexcept>

#include "app/cli/other_program.h"
#include "engine/base/atomic_file.h"
#include "engine/base/json/read_json.h"
#include "engine/base/platform/process.h"
#include "engine/base/resources.h"
#include "engine/base/scratch_folder.h"
#include "engine/base/shared_work.h"
#include "engine/base/text_file.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/probe.h"
#include "engine/lessons/stored_run.h"
#include "engine/results/runs_at_once.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

namespace fs = std::filesystem;

void writeLessonFile(const std::string& file, const std::string& text) {
    AtomicFile out(file);
    out.write(std::as_bytes(std::span(text)));
    if (const Problems problems = out.finish(); !problems.empty()) throw std::runtime_error(textOf(problems));
}

/// Runs rondo-cli and returns the JSON that it prints. A run that fails on purpose still prints its report.
boost::json::value outputOf(std::vector<std::string> arguments, const std::string& scratch) {
    const std::string file = scratch + "/output.json", command = arguments.front();
    const std::unique_ptr<FILE, int (*)(FILE*)> output(std::fopen(file.c_str(), "w"), std::fclose);
    if (!output) throw std::runtime_error(file + " cannot be written");
    arguments.insert(arguments.begin(), platform::executablePath());
    const int code = runProgram(arguments, ::fileno(output.get()));
    const auto text = readBytes(file, 1'000'000'000, "a report");
    JsonText json = readJson(text ? *text : "");
    if (code < 0 || code > 1 || !json.value.is_object())
        throw std::runtime_error("rondo-cli " + command + " failed; see its messages above");
    return std::move(json.value);
}

boost::json::value makeRun(const LessonRun& run, const RunSpec& spec, const std::string& folder,
                           const std::string& scratch) {
    const std::string settings = scratch + "/settings.json", weights = scratch + "/weights.safetensors";
    writeLessonFile(settings, toText(spec));
    std::vector<std::string> arguments{"run", settings, "--quiet", "--json"};
    if (!folder.empty()) arguments.insert(arguments.end(), {"--record", recordingFileOf(folder, run.name)});
    if (probeNeedsWeights(run.probe)) arguments.insert(arguments.end(), {"--weights", weights});
    boost::json::value report = outputOf(arguments, scratch);
    if (report.as_object()["status"] == "stopped")
        throw std::runtime_error("the run \"" + run.name + "\" was stopped");
    if (!run.probe.empty()) {
        auto result =
            probeResultOf(run.probe, outputOf(probeArguments(run.probe, settings, weights), scratch));
        if (!result) throw std::runtime_error(result.error());
        report.as_object()[run.probe] = *std::move(result);
    }
    return report;
}

}  // namespace

std::string lessonFileNamed(const std::string& name) {
    std::error_code error;
    if (fs::exists(name, error) && !fs::is_directory(name, error)) return name;
    for (const auto& entry : fs::directory_iterator(resourcesFolder() + "/lessons", error))
        if (entry.path().filename().string().ends_with("-" + name + ".md")) return entry.path().string();
    return name;
}

RunReports makeLessonRuns(const Lesson& lesson, const std::string& presets, const LessonOptions& options) {
    const ScratchFolder scratch("lesson");
    std::error_code error;
    if (!options.keep.empty() && (fs::create_directories(options.keep, error), error))
        throw BadInput(Problem{options.keep, "this folder cannot be created: " + error.message()});
    std::vector<Experiment> experiments;
    std::vector<std::optional<boost::json::value>> made;
    std::vector<std::size_t> missing;
    std::vector<RunSpec> trained;
    for (LessonRun run : lesson.runs) {
        if (options.seed) run.changes.push_back("seed=" + std::to_string(*options.seed));
        const Experiment& settings = experiments.emplace_back(valueOrThrow(experimentOf(run, presets)));
        if (const auto simulated = settings.simulated(); !simulated) throw BadInput(simulated.problems());
        const auto& report =
            made.emplace_back(options.keep.empty() ? std::nullopt : storedReport(options.keep, run.name));
        if (run.page == kNone || (report && settings.made(*report, run.probe))) continue;
        missing.push_back(made.size() - 1);
        if (!settings.cluster()) trained.push_back(settings.run().spec());
    }
    shareWork(missing.size(), runsAtOnce(trained), [&](std::size_t task) {
        const std::size_t index = missing[task];
        const LessonRun& run = lesson.runs[index];
        const Experiment& settings = experiments[index];
        const std::string own = scratch.path() + '/' + std::to_string(index);
        fs::create_directory(own);
        const boost::json::value& report = made[index].emplace(
            settings.cluster() ? settings.metrics() : makeRun(run, settings.run().spec(), options.keep, own));
        if (!options.keep.empty())
            writeLessonFile(reportFileOf(options.keep, run.name), boost::json::serialize(report));
    });
    RunReports reports;
    for (std::size_t index = 0; index < made.size(); ++index)
        reports.set(lesson.runs[index].name,
                    made[index] ? experiments[index].metrics(*made[index]) : experiments[index].metrics());
    return reports;
}

}  // namespace rondo::cli
