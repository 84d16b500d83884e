#include "app/cli/commands.h"
#include "app/cli/outside_command.h"
#include "app/command_line/program.h"
#include "engine/outside/profiler/trace_files.h"
#include "engine/outside/profiler/trace_report.h"

namespace rondo::cli {

namespace {

int traceWatchedJob(const std::string& folder, const std::optional<profiler::WhatIf>& change,
                    OutsideCommand& command) {
    const Nanoseconds began = steadyNow();
    live::WatchedJob job(live::recordsInFolder(folder), "Watched job", {});
    profiler::TraceOutcome outcome = job.outcome(change);
    if (!job.hasRecords()) throw BadInput(Problem{folder, "its files hold no records of rondo_watch.py"});
    auto analysed = change ? std::optional(job.analysedSteps()) : std::nullopt;
    outcome.report.wallSeconds = secondsOf(steadyNow() - began);
    command.printReport(outcome.report);
    if (change && command.records()) outcome = profiler::replayJob(*std::move(analysed), *change);
    return command.record(outcome.run, outcome.report) ? kDone : kRunFailed;
}

}  // namespace

int traceCommand(const ProfilerTraceOptions& options) {
    std::optional<profiler::WhatIf> change;
    if (!options.whatIf.empty()) change = valueOrThrow(profiler::WhatIf::parse(options.whatIf));
    OutsideCommand command(options.output);
    if (options.paths.size() == 1 && live::isRecordFolder(options.paths.front()))
        return traceWatchedJob(options.paths.front(), change, command);
    const Nanoseconds began = steadyNow();
    int shown = -1;
    profiler::TracedJob job = profiler::readJob(options.paths, [&](double fraction) {
        if (command.stopToken().stop_requested()) throw std::runtime_error("reading was cancelled");
        const auto percent = static_cast<int>(100 * fraction);
        if (std::exchange(shown, percent) != percent)
            command.showProgress("Reading, " + std::to_string(percent) + '%');
    });
    command.showProgress("Analysing");
    profiler::TraceOutcome outcome = profiler::measureJob(job, change, command.records() && !change);
    outcome.report.wallSeconds = secondsOf(steadyNow() - began);
    command.printReport(outcome.report);
    if (change && command.records()) outcome = profiler::replayJob(std::move(job), *change);
    return command.record(outcome.run, outcome.report) ? kDone : kRunFailed;
}

}  // namespace rondo::cli
