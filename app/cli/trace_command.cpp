#include "app/cli/commands.h"
#include "app/cli/outside_command.h"
#include "app/command_line/outside_text.h"
#include "app/command_line/program.h"
#include "engine/outside/profiler/trace_files.h"
#include "engine/outside/profiler/trace_report.h"

namespace rondo::cli {

int traceCommand(const ProfilerTraceOptions& options) {
    std::optional<profiler::WhatIf> change;
    if (!options.whatIf.empty()) change = valueOrThrow(profiler::WhatIf::parse(options.whatIf));
    OutsideCommand command(options.output);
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
    command.printResult(toJson(outcome.report), outsideText(outcome.report));
    if (change && command.records()) outcome = profiler::replayJob(std::move(job), *change);
    return command.record(outcome.run, outcome.report) ? kDone : kRunFailed;
}

}  // namespace rondo::cli
