#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "app/command_line/interrupt.h"
#include "app/command_line/program.h"
#include "app/room/room.h"
#include "app/trainer/commands.h"
#include "app/trainer/device_choice.h"
#include "app/trainer/lasting_numbers.h"
#include "app/trainer/run_files.h"
#include "engine/base/atomic_file.h"
#include "engine/events/recording_ends.h"
#include "engine/settings/run_inputs.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/coordinator/branch_run.h"

namespace rondo::cli {

namespace {

RunPast pastToBranchFrom(const std::string& file, std::int64_t step) {
    std::error_code unknown;
    // Settings may come from a pipe, which can be read only once.
    if (file.ends_with(".rondo") || (std::filesystem::is_regular_file(file, unknown) && readEnds(file)))
        return valueOrThrow(readPast(file, step));
    return {.lineage = {.spec = chooseDevice(load({.file = file, .assignments = {}})).spec}};
}

/// --kill takes the workers' numbers, which have gaps if the parent is itself a branch with a kill.
std::vector<std::int64_t> ranksToKill(std::vector<std::int64_t> killed, const WorkerNumbers& numbers) {
    const std::vector<std::int32_t>& survivors = numbers.first();
    if (survivors.empty()) return killed;
    for (std::int64_t& worker : killed) {
        const auto found = std::ranges::find(survivors, worker);
        if (found == survivors.end())
            throw BadInput(Problem{"kill", "this branch has no worker " + std::to_string(worker)});
        worker = found - survivors.begin();
    }
    return killed;
}

BranchPlan branchPlanOf(const BranchOptions& options) {
    RunPast past = pastToBranchFrom(options.settings.file, options.step);
    boost::json::value settings = toStandardJson(past.lineage.spec);
    for (const std::string& assignment :
         valueOrThrow(assignmentsByRank(settings, options.settings.assignments, past.lineage.numbers())))
        settings = valueOrThrow(withAssignment(settings, assignment));
    BranchChoice choice{options.step, valueOrThrow(runSpecFrom(settings)),
                        ranksToKill(options.killed, past.lineage.numbers())};
    return valueOrThrow(planBranch(std::move(past), std::move(choice)));
}

/// Only the plan knows the files that the run reads.
void requireInputsSurvive(const BranchOptions& options, const RunSpec& spec) {
    const OutputOptions& output = options.output;
    std::vector<InputFile> inputs = inputsOf(spec);
    inputs.push_back({"the run to branch from", settingsFile(options.settings.file)});
    const std::vector<OutputFile> outputs{
        {"--record", output.record}, {"--report", output.report}, {"--weights", output.weights}};
    if (Problems problems = checkOutputs(outputs, inputs); !problems.empty())
        throw BadInput(std::move(problems));
}

}  // namespace

int branchCommand(const BranchOptions& options) {
    const BranchPlan plan = branchPlanOf(options);
    const RunSpec& spec = plan.spec;
    if (spec.runOn == RunOn::Lab)
        throw BadInput(Problem{"run_on", "this command cannot host a class; add --set run_on=threads"});
    requireGpuForBranch(spec);
    handOverIfNeeded(spec, options.settings);
    requireWeights(spec, options.output);
    requireInputsSurvive(options, spec);

    RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
    const Interrupt interrupt([&] {
        std::fputs("\nStopping at the next step (press Ctrl-C again to abort) …\n", stderr);
        control.stop();
    });
    RunOutputs outputs(options.output, recorded(spec));
    const auto training = recomputePast(plan, control, outputs.events(), {});
    if (!training) throw std::runtime_error("stopped before the branch began; nothing was written");
    return outputs.finish(trainAsSet(spec, control, outputs.events(), *training));
}

}  // namespace rondo::cli
