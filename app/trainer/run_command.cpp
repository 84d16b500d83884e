#include <cstdio>
#include <optional>

#include "app/command_line/interrupt.h"
#include "app/command_line/program.h"
#include "app/command_line/study_request.h"
#include "app/command_line/table_choices.h"
#include "app/command_line/terminal_progress.h"
#include "app/room/room.h"
#include "app/trainer/commands.h"
#include "app/trainer/device_choice.h"
#include "app/trainer/gloo_ranks.h"
#include "app/trainer/run_files.h"
#include "app/trainer/scheduled_pause.h"
#include "app/trainer/stored_reading.h"
#include "engine/explanation/ablation.h"
#include "engine/studies/run_again.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli {

namespace {

/// `series` is the option that asks for several runs.
void refuseOptionsOfOneRun(const RunOptions& options, const std::string& series) {
    const std::string combined = "cannot be combined with " + series;
    for (const auto& [names, given] :
         {std::pair("--rank, --world-size, --master", options.gloo.given()),
          std::pair("--checkpoint, --checkpoint-every, --resume", options.checkpoints.given())})
        if (given) throw BadInput(Problem{names, "these options apply to a single run and " + combined});
    for (const auto& [name, file] :
         {std::pair("--record", &options.output.record), std::pair("--weights", &options.output.weights)})
        if (!file->empty())
            throw BadInput(Problem{name, "this option saves a single run, so it " + combined});
}

/// Empty also for a damaged file, which the run reports.
std::optional<Checkpoint> headerOfResumed(const CheckpointOptions& options) {
    if (options.resume.empty()) return std::nullopt;
    auto header = readCheckpointHeader(options.resume);
    return header ? std::optional(*std::move(header)) : std::nullopt;
}

}  // namespace

int runCommand(const RunOptions& options) {
    if (runsToRepeat(options.settings)) keepRecordedDevices();
    const bool answers = options.answer || options.fair;
    const std::string answerOption = options.answer ? "--answer" : "--fair";
    if (options.seeds && !answers && !isSweep(options))
        throw BadInput(Problem{
            "--seeds", "this option needs --answer or --fair; to repeat one run, use --sweep seed=1..3"});
    if (options.explain && (answers || isSweep(options)))
        throw BadInput(
            Problem{"--explain", "this option explains a single run; omit --sweep, --answer and --fair"});
    if (isSweep(options)) {
        if (options.answer)
            throw BadInput(Problem{"--answer", "this option chooses the runs itself; omit --sweep"});
        refuseOptionsOfOneRun(options, "--sweep");
        return sweepCommand(options);
    }
    if (!options.shard.empty()) throw BadInput(Problem{"--shard", "this option needs --sweep"});
    if (!options.csv.empty()) throw BadInput(Problem{"--csv", "this option needs --sweep"});
    if (answers) {
        refuseOptionsOfOneRun(options, answerOption);
        return questionCommand(options);
    }
    const auto [loaded, resumeNote] = loadToTrain(options.settings, options.checkpoints);
    const std::optional<Checkpoint> resumed = headerOfResumed(options.checkpoints);
    const auto [spec, deviceNote] = chooseDevice(loaded, resumed ? &*resumed : nullptr);
    handOverIfNeeded(spec, options.settings);
    if (const std::string why = whyNotExplainable(spec); options.explain && !why.empty())
        throw BadInput(Problem{"--explain", why});
    const OutputOptions& output = options.output;
    const auto rank = glooRankOf(options.gloo, spec);
    if (rank && rank->rank > 0) return workAsRank(*rank, spec, output.quiet);
    // A resumed run keeps the reading of its checkpoint.
    if (!output.quiet && options.checkpoints.resume.empty())
        std::fputs(tableChoicesText(options.settings, spec).c_str(), stderr);
    TrainingOptions training = trainingOptions(spec, options.checkpoints);
    training.resumeNote = resumeNote;
    training.deviceNote = deviceNote;
    const Study* const stored = resumed ? nullptr : runsToRepeat(options.settings);
    std::vector<InputPrint> inputs;
    if (stored || output.json || !output.report.empty()) inputs = WatchedInputs({&spec, 1}, false).prints();
    if (stored) requireStoredInputs(*stored, inputs, options.settings);
    if (stored && repeatsData(stored->runs.front().report, spec) && !isSetAnew(options.settings, "data.path"))
        training.source = readingAsStored(training.source, stored->runs.front().report.data);
    requireWeights(spec, output);

    RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
    schedulePauseFromEnvironment(control);
    std::optional<Interrupt> interrupt(std::in_place, [&] {
        std::fputs("\nStopping at the next step (press Ctrl-C again to abort) …\n", stderr);
        control.stop();
    });
    RunOutputs outputs(output, recorded(spec));
    outputs.reportInputs(std::move(inputs));
    outputs.attachDemoOf(settingsFile(options.settings.file));
    const TrainingOptions watched = outputs.watching(training);
    const TrainingResult result = rank ? trainAsRankZero(*rank, spec, control, outputs.events(), watched)
                                       : trainAsSet(spec, control, outputs.events(), watched);
    if (options.explain) interrupt.reset();  // the variants handle Ctrl-C themselves
    return outputs.finish(result, options.explain);
}

}  // namespace rondo::cli
