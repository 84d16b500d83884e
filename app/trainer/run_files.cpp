#include "app/trainer/run_files.h"

#include <cstdio>

#include "app/command_line/program.h"
#include "app/command_line/report_text.h"
#include "app/trainer/model_file.h"
#include "engine/checkpoint/model_data.h"
#include "engine/core/atomic_file.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

std::shared_ptr<const Checkpoint> checkpointIn(const std::string& file) {
    if (file.empty()) return nullptr;
    AtomicFile::removeLeftovers(file);
    auto read = readCheckpoint(file);
    if (!read) throw BadInput(read.problems());
    return std::make_shared<const Checkpoint>(*std::move(read));
}

TrainingOptions trainingOptions(const RunSpec& spec, const CheckpointOptions& options) {
    TrainingOptions training;
    if (options.every > 0 && options.file.empty())
        throw BadInput(Problem{"--checkpoint-every", std::to_string(options.every) +
                                                         ", expected only with --checkpoint, the file"});
    requireFolderOf("--checkpoint", options.file);
    training.checkpoints = {options.file, options.every};
    training.resume = checkpointIn(options.resume);
    requireCheckpoints(spec, training);
    return training;
}

void requireFolders(const RunSpec& spec, const OutputOptions& output) {
    requireFolderOf("--report", output.report);
    requireFolderOf("--weights", output.weights);
    requireFolderOf("--record", output.record);
    if (spec.weights.modelled && !output.weights.empty())
        throw BadInput(Problem{"--weights",
                               "given, expected none with model.weights modelled: there are none to write"});
}

Problems writeModel(const std::string& file, const TrainingResult& result) {
    const std::string_view kind = modelKindOf(file);
    const RunSpec& spec = result.report.spec;
    TrainedWith trained{spec.name, spec.data, spec.seed, {}, result.report.data};
    if (kind.empty() || kind == "c")
        trained.ranges = rangesAfter(result.model, result.weights, result.firstSamples);
    if (kind.empty()) return writeWeights(file, spec.model, result.model, result.weights, trained);
    try {
        exportModel({planModel(spec.model, result.model.input), result.weights, std::move(trained)}, kind,
                    file);
    } catch (const BadInput& bad) {
        return bad.problems();
    }
    return {};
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

void RunOutputs::finishRecording() {
    if (!recorder_) return;
    recorder_->finish();
    if (const std::string missing = recorder_->missing(); !missing.empty())
        std::fprintf(stderr, "rondo-cli: recording: %s\n", missing.c_str());
}

int RunOutputs::finish(const TrainingResult& result) {
    events_.reset();
    progress_.reset();
    finishRecording();
    // Made only if it is wanted: with a thousand workers it is half a gigabyte of text.
    const bool wanted = options_.json || !options_.report.empty();
    const std::string report = wanted ? prettyPrint(toJson(result.report)) : std::string();
    const bool failed = result.report.status == RunState::Failed;
    int code = failed ? kRunFailed : kDone;
    // Files before standard output, whose reader may be gone.
    if (!options_.report.empty() && !writeFile(options_.report, report + "\n")) code = kRunFailed;
    if (!options_.weights.empty() && failed)
        std::fprintf(stderr, "rondo-cli: %s: not written, since the run failed\n", options_.weights.c_str());
    else if (!options_.weights.empty())
        for (const Problem& problem : writeModel(options_.weights, result)) {
            std::fprintf(stderr, "rondo-cli: %s\n", problem.text().c_str());
            code = kRunFailed;
        }
    if (!print(options_.json ? report + "\n" : reportText(result.report))) code = kRunFailed;
    return code;
}

}  // namespace rondo::cli
