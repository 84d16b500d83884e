#include <cstdio>
#include <filesystem>

#include "app/cli/commands.h"
#include "app/cli/outside_command.h"
#include "app/command_line/outside_text.h"
#include "app/command_line/program.h"
#include "engine/base/plain_words.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

int launchCommand(const LaunchOptions& options) {
    constexpr std::size_t kMaxNameBytes = 100;
    const std::string name =
        plainWords(std::filesystem::path(options.script).filename().string(), kMaxNameBytes);
    boost::json::value settings = boost::json::object{{"name", name}, {"workers", options.workers}};
    for (const std::string& assignment : options.assignments)
        settings = valueOrThrow(withAssignment(settings, assignment));
    const RunSpec spec = valueOrThrow(scriptSpecFrom(settings));

    OutsideCommand command(options.output);
    ScriptLaunch launch = command.launchOf(options.script, options.python);
    launch.arguments = options.arguments;
    launch.spec = spec;
    const ScriptOutcome outcome = launchScript(launch);
    const bool recorded = command.record(outcome.run, outcome.report);
    const bool failed = outcome.report.status == RunState::Failed;
    if (failed) std::fputs(failureText(outcome.report).c_str(), stderr);
    command.printResult(toJson(outcome.report), outsideText(outcome.report));
    return recorded && !failed ? kDone : kRunFailed;
}

}  // namespace rondo::cli
