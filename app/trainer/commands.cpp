#include "app/trainer/commands.h"

#include <cstdlib>

#include "app/command_line/command_files.h"
#include "app/command_line/program.h"
#include "app/command_line/study_request.h"
#include "app/room/fork_server.h"
#include "app/trainer/gloo_ranks.h"
#include "engine/base/functions.h"
#include "engine/base/result.h"

namespace rondo::cli {
namespace {

/// A launcher gives all ranks the same command line, but only rank 0 writes the files.
bool isLaunchedWorker(const Command& command) {
    const auto* run = std::get_if<RunOptions>(&command);
    if (!run || isSweep(*run) || (!run->gloo.given() && !std::getenv("RANK"))) return false;
    const auto rank = glooRankOf(run->gloo, load(run->settings));
    return rank && rank->rank > 0;
}

}  // namespace
}  // namespace rondo::cli

int rondo::cli::carryOut(const Command& command) {
    if (!isLaunchedWorker(command)) checkFilesOf(command);
    return std::visit(
        Overloaded{
            [](const RunOptions& options) { return runCommand(options); },
            [](const JobsOptions& options) { return trainJobsCommand(options); },
            [](const BranchOptions& options) { return branchCommand(options); },
            [](const HostOptions& options) { return hostCommand(options); },
            [](const StartWorkersOptions& options) { return startWorkersCommand(options); },
            [](const WorkerOptions& options) { return workerCommand(options); },
            [](const ForkServerOptions&) { return runForkServer(), kDone; },
            [](const ProfileOptions& options) { return profileCommand(options); },
            [](const ExportModelOptions& options) { return exportModelCommand(options); },
            [](const InferOptions& options) { return inferCommand(options); },
            [](const ReconstructOptions& options) { return reconstructCommand(options); },
            [](const EngineOptions&) { return engineCommand(); },
            [](const RunnerOptions&) { return runnerCommand(); },
            [](const auto&) -> int {
                throw BadInput(
                    Problem{"rondo-trainer", "this is an internal program; use rondo-cli for this command"});
            },
        },
        command);
}
