#include <cstdio>

#include "app/command_line/interrupt.h"
#include "app/command_line/program.h"
#include "app/command_line/terminal_progress.h"
#include "app/room/room.h"
#include "app/trainer/commands.h"
#include "app/trainer/gloo_ranks.h"
#include "app/trainer/run_files.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli {

int runCommand(const RunOptions& options) {
    if (!options.sweep.empty()) {
        if (options.gloo.given())
            throw BadInput(
                Problem{"--rank, --world-size, --master",
                        "these options apply to a single run and cannot be combined with --sweep"});
        if (options.checkpoints.given())
            throw BadInput(
                Problem{"--checkpoint, --checkpoint-every, --resume",
                        "these options apply to a single run and cannot be combined with --sweep"});
        return sweepCommand(options);
    }
    if (!options.csv.empty()) throw BadInput(Problem{"--csv", "this option needs --sweep"});
    const RunSpec spec = load(options.settings);
    const OutputOptions& output = options.output;
    const auto rank = glooRankOf(options.gloo, spec);
    if (rank && rank->rank > 0) return workAsRank(*rank, spec, output.quiet);
    const TrainingOptions training = trainingOptions(spec, options.checkpoints);
    requireWeights(spec, output);

    RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
    const Interrupt interrupt([&] {
        std::fputs("\nStopping at the next step (press Ctrl-C again to abort) …\n", stderr);
        control.stop();
    });
    RunOutputs outputs(output, recorded(spec));
    const TrainingOptions watched = outputs.watching(training);
    const TrainingResult result = rank ? trainAsRankZero(*rank, spec, control, outputs.events(), watched)
                                       : trainAsSet(spec, control, outputs.events(), watched);
    return outputs.finish(result);
}

}  // namespace rondo::cli
