#include "app/trainer/run_files.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "app/command_line/program.h"
#include "app/command_line/report_text.h"
#include "app/trainer/explain_run.h"
#include "app/trainer/lasting_numbers.h"
#include "app/trainer/model_file.h"
#include "app/trainer/trained_model.h"
#include "engine/base/atomic_file.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/quantization/fused_layers.h"
#include "engine/results/demo_file.h"
#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/earlier_readings.h"
#include "engine/stored/stored_settings.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/resumed_example.h"

namespace rondo::cli {

std::shared_ptr<const Checkpoint> checkpointIn(const std::string& file) {
    if (file.empty()) return nullptr;
    AtomicFile::removeLeftovers(file);
    auto read = readCheckpoint(file);
    if (!read) throw BadInput(read.problems());
    return std::make_shared<const Checkpoint>(*std::move(read));
}

std::pair<RunSpec, std::string> loadToTrain(const SettingsOptions& given,
                                            const CheckpointOptions& checkpoints) {
    if (checkpoints.resume.empty()) return {load(given), {}};
    const auto saved = readCheckpointHeader(checkpoints.resume);
    if (!saved) return {load(given), {}};
    SettingsOptions settings = given;
    settings.mayClip = saved->spec.clipNorm.has_value();
    const WorkerNumbers numbers = numbersToResume(*saved, static_cast<int>(saved->spec.workers));
    const boost::json::value own = toStandardJson(saved->spec);
    if (const auto assignments = assignmentsByRank(own, given.assignments, numbers))
        if (const auto example = resumedExample(*saved, settingsFile(settings.file), *assignments))
            return {example->spec, example->note};
    std::string note;
    if (!numbers.areIndices()) {
        RankedSettings ranked = fileByRank(loadUnchecked({.file = given.file, .assignments = {}}), own,
                                           given.assignments, numbers);
        settings.assignments = std::move(ranked.assignments);
        note = std::move(ranked.notice);
    }
    if (isFromFiles(saved->spec.data))
        for (std::string& former : formerDataDefaults(loadUnchecked(settings), own))
            settings.assignments.push_back(std::move(former));
    // The data may have had other clients, and so other defaults, under an earlier reading.
    std::vector<SettingsOptions> readings(3, settings);
    readings[1].assignments.emplace_back(kEarlierReading);
    readings[2].assignments.emplace_back(kEarlierNames);
    if (saved->schema && saved->schema->testSet) readings.clear();
    std::optional<RunSpec> usable;
    for (const SettingsOptions& options : readings) {
        const auto spec = runSpecFrom(loadUnchecked(options));
        if (!spec || !resumeProblems({.spec = saved->spec}, *spec).empty()) continue;
        if (spec->algorithm == saved->spec.algorithm) return {*spec, note};
        if (!usable) usable = *spec;
    }
    if (usable) return {*usable, note};
    return {load(settings), note};
}

TrainingOptions trainingOptions(const RunSpec& spec, const CheckpointOptions& options) {
    TrainingOptions training;
    if (options.every > 0 && options.file.empty())
        throw BadInput(Problem{"--checkpoint-every", "saving every " + counted(options.every, "step") +
                                                         " needs --checkpoint FILE"});
    training.checkpoints = {.file = options.file, .every = options.every, .resumedFile = options.resume};
    training.resume = checkpointIn(options.resume);
    requireCheckpoints(spec, training);
    return training;
}

void requireWeights(const RunSpec& spec, const OutputOptions& output) {
    if (spec.weights.modelled && !output.weights.empty())
        throw BadInput(Problem{
            "--weights", "a model with model.weights=shape_only has no weights to save; omit this option"});
    if (modelKindOf(output.weights) == "c") valueOrThrow(fuseLayers(resolveRun(spec).model()));
}

RunOutputs::RunOutputs(const OutputOptions& options, WhenFull whenFull) : options_(options) {
    if (!options.record.empty()) {
        auto created = Recorder::create(options.record, whenFull);
        if (!created) throw BadInput(created.problems());
        recorder_ = std::move(*created);
    }
    if (!options.quiet) progress_ = std::make_unique<TerminalProgress>();
    std::vector<EventSink*> sinks;
    if (progress_) sinks.push_back(progress_.get());
    if (recorder_) sinks.push_back(recorder_.get());
    events_.emplace(std::move(sinks));
}

void RunOutputs::attachDemoOf(const std::string& file) {
    std::error_code unknown;
    // A pipe can be read only once.
    if (!recorder_ || !file.ends_with(".json") || !std::filesystem::is_regular_file(file, unknown)) return;
    if (const auto settings = loadDemoJson(file)) recorder_->attachDemo(demoTextIn(*settings));
}

TrainingOptions RunOutputs::watching(TrainingOptions training) {
    training.checkpoints.onFailure = [this](const std::string& why) { checkpointProblem_ = why; };
    return training;
}

bool RunOutputs::finishRecording(std::vector<std::string>& notices) {
    if (!recorder_) return true;
    recorder_->finish();
    if (const std::string missing = recorder_->missing(); !missing.empty())
        std::fprintf(stderr, "rondo-cli: recording: %s\n", missing.c_str());
    const std::string failure = recorder_->failure();
    const auto tellsIt = [&](const std::string& notice) { return notice.starts_with(failure); };
    if (!failure.empty() && std::ranges::none_of(notices, tellsIt)) notices.push_back(failure + ".");
    return failure.empty();
}

bool RunOutputs::writeFinalWeights(const TrainingResult& result, std::vector<std::string>& notices) const {
    const bool failed = result.report.status == RunState::Failed;
    std::string file = options_.weights;
    // A run whose workers never returned is saved even without --weights.
    if (file.empty() && result.abandoned && !result.weights.empty())
        file = newFileName("latest-weights", ".safetensors");
    if (file.empty()) return true;
    if (failed && result.weights.empty()) {
        std::fprintf(stderr, "rondo-cli: %s: not written, because the run failed without a complete model\n",
                     file.c_str());
        return false;
    }
    const Result<std::string> note = writeModelSafely(file, result);
    for (const Problem& problem : note ? Problems() : note.problems()) {
        std::fprintf(stderr, "rondo-cli: %s\n", problem.text().c_str());
        notices.push_back("The weights were not saved: " + problem.text() + ".");
    }
    if (note && !note->empty()) {
        std::fprintf(stderr, "rondo-cli: %s\n", note->c_str());
        notices.push_back(*note);
    }
    return note.ok();
}

int RunOutputs::finish(const TrainingResult& result, bool explains) {
    events_.reset();
    progress_.reset();
    std::vector<std::string> notices = result.report.notices;
    int code = finishRecording(notices) && result.report.status != RunState::Failed ? kDone : kRunFailed;
    if (!checkpointProblem_.empty()) {
        std::fprintf(stderr, "rondo-cli: --checkpoint: %s\n", checkpointProblem_.c_str());
        code = kRunFailed;
    }
    // Files before standard output, whose reader may be gone. The report is last, so that it can say what was
    // not written.
    if (!writeFinalWeights(result, notices)) code = kRunFailed;
    const auto explanation = explains ? explainRun(result.report, options_.quiet) : std::nullopt;
    if (explains && !explanation && result.report.status != RunState::Stopped) code = kRunFailed;
    std::string report;
    // Made only if it is wanted: with a thousand workers it is half a gigabyte of text.
    if (options_.json || !options_.report.empty()) {
        boost::json::object json = toJson(result.report);
        json["notices"] = boost::json::array(notices.begin(), notices.end());
        if (!inputs_.empty()) json["inputs"] = toJson(inputs_);
        if (explanation) json["explanation"] = toJson(*explanation);
        report = prettyPrint(json);
    }
    if (!options_.report.empty() && !writeFile(options_.report, report + "\n")) code = kRunFailed;
    print(options_.json ? report + "\n" : reportText(result.report));
    // Without the progress lines, nothing else has shown these.
    if (options_.quiet && !options_.json) print(noticeRows(result.report));
    if (explanation && !options_.json) print(explanationText(*explanation));
    return code;
}

}  // namespace rondo::cli
