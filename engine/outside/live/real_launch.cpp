#include "engine/outside/live/real_launch.h"

#include <cmath>
#include <filesystem>
#include <system_error>

#include "engine/base/quantity.h"
#include "engine/base/scope_exit.h"
#include "engine/outside/script/python_choice.h"
#include "engine/outside/script/script_file.h"

namespace rondo::live {

namespace {

/// Simulated settings are shown in forms, where more digits would only pretend precision.
double threeDigits(double value) {
    const double scale = std::pow(10, 2 - std::floor(std::log10(value)));
    return std::round(value * scale) / scale;
}

}  // namespace

profiler::TraceOutcome launchForReal(const ScriptLaunch& launch, WatchedJob::Audience audience) {
    const std::string script = normalPath(launch.script);
    const ScriptText text = valueOrThrow(readScript(script));
    std::string folder = std::filesystem::temp_directory_path() / "rondo-real-XXXXXX";
    if (!::mkdtemp(folder.data())) throw std::system_error(errno, std::generic_category(), folder);
    const ScopeExit removeFolder([&] {
        std::error_code ignored;
        std::filesystem::remove_all(folder, ignored);
    });
    WatchedJob job(recordsInFolder(folder), launch.spec.name, std::move(audience));

    bool isWatching = false, isEnding = false;
    const auto onOutput = [&](const std::string& line, bool isError) {
        job.print(line);
        if (launch.onOutput) launch.onOutput(line, isError);
    };
    const auto shouldStop = [&] {
        return !isEnding && (launch.stop.stop_requested() || (isWatching && !job.update()));
    };
    std::vector<std::string> arguments{"--real", folder, std::to_string(launch.spec.workers), script};
    arguments.insert(arguments.end(), launch.arguments.begin(), launch.arguments.end());
    std::unique_ptr<PythonProcess> python;
    bool hasExited = false;
    // torchrun gives its ranks their own sessions, so only their ancestor in Python can end them all.
    const ScopeExit endRanks([&] {
        isEnding = true;
        try {
            if (isWatching && !hasExited) python->exchange({});
        } catch (const std::exception&) {
            return;  // It has ended already.
        }
    });
    try {
        python = startPython(launch, arguments, {onOutput, shouldStop}, PythonProcess::Gpus::Visible);
        isWatching = true;
        const RankRequest answer =
            python->exchange({{"code", text.code}, {"is_notebook", text.isNotebook}}).back();
        hasExited = true;
        if (answer.action == RankRequest::Action::Fail)
            throw BadInput(Problem{launch.script + (answer.line > 0 ? ':' + std::to_string(answer.line) : ""),
                                   answer.text});
    } catch (const ScriptInterrupted&) {
        isEnding = true;
    }
    if (python) python->flushOutput();
    profiler::TraceOutcome outcome = job.outcome();
    outcome.report.spec.name = launch.spec.name;
    if (outcome.report.status == RunState::Running) outcome.report.status = RunState::Stopped;
    return outcome;
}

MeasuredCluster clusterLike(const Report& watched, ScriptLaunch launch) {
    constexpr double kProbeSeconds = 5;
    const OutsideReport& details = *watched.outside;
    if (details.analysedSteps.size() != 2)
        throw BadInput(Problem{"--like", "that run has no timed steps from which to take a speed"});
    launch.spec.workers = details.worldSize;
    launch.spec.cluster = {};
    launch.maxSeconds = kProbeSeconds;
    launch.records = false;
    launch.onOutput = {};
    const ScriptOutcome probe = launchScript(launch);
    if (probe.report.outside->problem)
        throw BadInput(Problem{launch.script, "cannot be simulated. " + probe.report.error});

    // All are per rank and step. Sleeps take their own time, whatever the speed.
    ClusterSpec cluster;
    const auto simulatedSteps = static_cast<double>(probe.report.steps);
    const double gigaflops = probe.flops / 1e9 / details.worldSize / simulatedSteps;
    const double sleeping =
        meanTimeSplit(probe.report).compute / simulatedSteps - gigaflops / cluster.deviceGflops;
    const double computing =
        meanTimeSplit(watched).compute /
            static_cast<double>(details.analysedSteps[1] - details.analysedSteps[0] + 1) -
        sleeping;
    std::string explanation = "The device speed is the default, because the script computes too little.";
    if (gigaflops > 0 && computing > 0) {
        cluster.deviceGflops = threeDigits(std::clamp(gigaflops / computing, 1e-3, 1e9));
        explanation = "The device speed is the script's FLOPs over its measured time outside communication.";
    }
    const auto link = std::ranges::find_if(details.collectives,
                                           [](const CollectiveTotal& one) { return one.busGbPerS > 0; });
    if (link == details.collectives.end())
        return {cluster, explanation + " The link is the default, because no transfer was measured."};
    cluster.link.latencyUs = 0;
    cluster.link.gbitPerS = threeDigits(std::clamp(8 * *link->busGbPerS, 1e-6, 1e6));
    return {cluster, explanation + " The bandwidth is the bus bandwidth of its " + link->name + " of " +
                         memoryText(link->bytes.value_or(0)) +
                         ". It includes the latency, so it holds best for messages of that size."};
}

}  // namespace rondo::live
