#include "app/cli/lesson_runs.h"

#include <unistd.h>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <ranges>
#include <stdexcept>

#include "app/command_line/other_program.h"
#include "engine/base/atomic_file.h"
#include "engine/base/json/read_json.h"
#include "engine/base/platform/process.h"
#include "engine/base/resources.h"
#include "engine/base/scratch_folder.h"
#include "engine/base/text_file.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/probe.h"
#include "engine/lessons/stored_run.h"
#include "engine/training/messages/runner_messages.h"

namespace rondo::cli {

namespace {

namespace fs = std::filesystem;

void writeLessonFile(const std::string& file, const std::string& text) {
    AtomicFile out(file);
    out.write(std::as_bytes(std::span(text)));
    if (const Problems problems = out.finish(); !problems.empty()) throw std::runtime_error(textOf(problems));
}

/// Runs rondo-cli with this input, and returns what it prints, even if it crashes.
std::string outputOf(std::vector<std::string> arguments, const std::string& input,
                     const std::string& scratch) {
    using File = std::unique_ptr<FILE, int (*)(FILE*)>;
    const std::string inputFile = scratch + "/input", outputFile = scratch + "/output";
    writeLessonFile(inputFile, input);
    const File in(std::fopen(inputFile.c_str(), "re"), std::fclose),
        out(std::fopen(outputFile.c_str(), "we"), std::fclose);
    if (!in || !out) throw std::runtime_error(scratch + " cannot be written");
    arguments.insert(arguments.begin(), platform::executablePath());
    runProgram(arguments, ::fileno(out.get()), ::fileno(in.get()));
    return valueOrThrow(readBytes(outputFile, 2'000'000'000, "reports"));
}

/// The runs of a lesson, which one process makes together.
class LessonOrders {
  public:
    explicit LessonOrders(std::string scratch) : scratch_(std::move(scratch)) {}

    /// `folder` gets its recording, unless it is empty.
    void add(std::size_t index, const LessonRun& run, const RunSpec& spec, const std::string& folder) {
        RunOrder order{spec};
        if (!folder.empty()) order.recording = recordingFileOf(folder, run.name);
        if (probeNeedsWeights(run.probe)) order.model = weightsFileOf(index);
        requests_ += RunnerRequest{RunnerRequest::Kind::Start, idOf(index, false), order}.line();
        if (!run.probe.empty() && !probeNeedsWeights(run.probe))
            requests_ +=
                RunnerRequest{RunnerRequest::Kind::Start, idOf(index, true), {spec, RunPurpose::Inversion}}
                    .line();
    }

    void make() {
        if (requests_.empty()) return;
        const std::string output = outputOf({"runner"}, requests_ + RunnerRequest{}.line(), scratch_);
        for (const auto line : std::views::split(output, '\n'))
            if (const auto reply = RunnerReply::read(std::string_view(line));
                reply && reply->kind != RunnerReply::Kind::Began)
                replies_[reply->id] = *reply;
    }

    /// A run that fails on purpose still has its report. Throws if it has none.
    boost::json::value reportOf(std::size_t index, const LessonRun& run) const {
        boost::json::value report = resultOf(idOf(index, false), run);
        if (report.as_object()["status"] == "stopped")
            throw std::runtime_error("the run \"" + run.name + "\" was stopped");
        if (run.probe.empty()) return report;
        const boost::json::value measured =
            probeNeedsWeights(run.probe)
                ? readJson(outputOf(probeArguments(run.probe, {}, weightsFileOf(index)), {}, scratch_)).value
                : resultOf(idOf(index, true), run);
        auto result = probeResultOf(run.probe, measured);
        if (!result) throw std::runtime_error(result.error());
        report.as_object()[run.probe] = *std::move(result);
        return report;
    }

  private:
    static std::int64_t idOf(std::size_t index, bool isProbe) {
        return 2 * static_cast<std::int64_t>(index) + (isProbe ? 1 : 0);
    }
    std::string weightsFileOf(std::size_t index) const {
        return scratch_ + '/' + std::to_string(index) + ".safetensors";
    }

    boost::json::value resultOf(std::int64_t id, const LessonRun& run) const {
        const auto reply = replies_.find(id);
        JsonText json = readJson(reply == replies_.end() ? "" : reply->second.result);
        if (json.value.is_object()) return std::move(json.value);
        throw std::runtime_error(
            "the run \"" + run.name + "\" failed" +
            (reply == replies_.end() ? "; see the messages above" : ": " + reply->second.reason()));
    }

    const std::string scratch_;
    std::string requests_;
    std::map<std::int64_t, RunnerReply> replies_;
};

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
    LessonOrders orders(scratch.path());
    for (LessonRun run : lesson.runs) {
        const std::string whyFixed =
            run.recording.empty() ? "" : whyNotRepeatable(run, valueOrThrow(experimentOf(run, presets)));
        const bool hasOtherSeed = options.seed && whyFixed.empty();
        if (hasOtherSeed) run.changes.push_back("seed=" + std::to_string(*options.seed));
        const Experiment& settings = experiments.emplace_back(valueOrThrow(experimentOf(run, presets)));
        if (const auto simulated = settings.simulated(); !simulated) throw BadInput(simulated.problems());
        if (const auto recorded = readPageRecording(hasOtherSeed ? "" : run.recording)) {
            made.emplace_back(recorded->report);
            continue;
        }
        if (!whyFixed.empty()) throw BadInput(Problem{{}, missingRecordingText(run, settings)});
        const auto& report =
            made.emplace_back(options.keep.empty() ? std::nullopt : storedReport(options.keep, run.name));
        if (run.page == kNone || (report && settings.made(*report, run.probe))) continue;
        missing.push_back(made.size() - 1);
        if (!settings.cluster()) orders.add(missing.back(), run, settings.run().spec(), options.keep);
    }
    orders.make();
    for (const std::size_t index : missing) {
        const LessonRun& run = lesson.runs[index];
        const Experiment& settings = experiments[index];
        const boost::json::value& report =
            made[index].emplace(settings.cluster() ? settings.metrics() : orders.reportOf(index, run));
        if (!options.keep.empty())
            writeLessonFile(reportFileOf(options.keep, run.name), boost::json::serialize(report));
    }
    RunReports reports;
    for (std::size_t index = 0; index < made.size(); ++index)
        reports.set(lesson.runs[index].name,
                    made[index] ? experiments[index].metrics(*made[index]) : experiments[index].metrics());
    return reports;
}

}  // namespace rondo::cli
