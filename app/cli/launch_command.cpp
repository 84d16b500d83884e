#include <filesystem>

#include "app/cli/commands.h"
#include "app/cli/outside_command.h"
#include "app/command_line/program.h"
#include "engine/base/plain_words.h"
#include "engine/events/recording_ends.h"
#include "engine/outside/live/real_launch.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

Report watchedReportIn(const std::string& recording) {
    const RecordingEnds ends = valueOrThrow(readEnds(recording));
    auto report = ends.ended ? readReport(ends.ended->report) : std::nullopt;
    if (!report || report->spec.origin != RunOrigin::Live)
        throw BadInput(Problem{recording, "expected a recording of `launch --real` or `follow`"});
    return *std::move(report);
}

RunSpec specWith(boost::json::value settings, const std::vector<std::string>& assignments) {
    for (const std::string& assignment : assignments)
        settings = valueOrThrow(withAssignment(settings, assignment));
    return valueOrThrow(scriptSpecFrom(settings));
}

}  // namespace

int launchCommand(const LaunchOptions& options) {
    constexpr std::size_t kMaxNameBytes = 100;
    const std::string name =
        plainWords(std::filesystem::path(options.script).filename().string(), kMaxNameBytes);
    const auto watched = options.like.empty() ? std::nullopt : std::optional(watchedReportIn(options.like));
    boost::json::object settings{
        {"name", name},
        {"workers", watched && !options.hasWorkers ? watched->outside->worldSize : options.workers}};
    const RunSpec spec = specWith(settings, options.assignments);
    if (options.real && (watched || spec.cluster != ClusterSpec()))
        throw BadInput(
            Problem{"--real", "a real run has no simulated cluster, so leave out --set and --like"});

    OutsideCommand command(options.output);
    ScriptLaunch launch = command.launchOf(options.script, options.python);
    launch.arguments = options.arguments;
    launch.spec = spec;
    if (options.real) {
        const Nanoseconds began = steadyNow();
        profiler::TraceOutcome outcome = live::launchForReal(launch, command.audience());
        outcome.report.wallSeconds = secondsOf(steadyNow() - began);
        return command.finish(outcome.run, outcome.report);
    }
    const auto measured = watched ? std::optional(live::clusterLike(*watched, launch)) : std::nullopt;
    if (measured) {
        launch.spec.cluster = measured->cluster;
        settings["cluster"] = toStandardJson(launch.spec).at("cluster");
        launch.spec = specWith(settings, options.assignments);
    }
    ScriptOutcome outcome = launchScript(launch);
    if (measured) outcome.report.notices.push_back(measured->explanation);
    return command.finish(outcome.run, outcome.report);
}

}  // namespace rondo::cli
