#include "app/cli/outside_command.h"

#include <unistd.h>

#include <cstdio>

#include "app/command_line/outside_text.h"
#include "app/command_line/program.h"
#include "engine/base/terminal.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

OutsideCommand::OutsideCommand(const OutsideOutput& options)
    : options_(options),
      recorder_(options.record.empty() ? nullptr
                                       : valueOrThrow(Recorder::create(options.record, WhenFull::Wait))),
      interrupt_([this] { stop_.request_stop(); }) {
    const auto stop = [this](const auto&...) { stop_.request_stop(); };
    if (options.forWindow) window_.emplace(stop, stop);
}

void OutsideCommand::showProgress(const std::string& text) {
    if (options_.forWindow) {
        if (!text.empty() && !events_) print(text + '\n');
    } else if (!options_.quiet && (showsProgress_ || !text.empty()) && ::isatty(STDERR_FILENO)) {
        showStatusLine(text);
        showsProgress_ = !text.empty();
    }
}

ScriptLaunch OutsideCommand::launchOf(const std::string& script, const std::string& python) {
    const auto onOutput = [this](const std::string& line, bool isError) {
        showProgress({});
        if (isError || options_.json || options_.forWindow)
            std::fprintf(stderr, "%s\n", line.c_str());
        else
            print(line + '\n');
    };
    // The window's own working directory means nothing to the user.
    const std::string folder = options_.forWindow ? script.substr(0, script.rfind('/') + 1) : "";
    return {.script = script,
            .python = python,
            .folder = folder,
            .records = records(),
            .stop = stopToken(),
            .onOutput = onOutput,
            .onProgress = [this](const std::string& text) { showProgress(text); }};
}

live::WatchedJob::Audience OutsideCommand::audience() {
    if (options_.forWindow) {
        events_.emplace(STDOUT_FILENO).setLossless(true);
        return {.viewer = &*events_};
    }
    // A log gets two lines a second at first, and then ever fewer.
    const auto showStatus = [this, began = steadyNow(),
                             next = Nanoseconds{0}](const std::string& text) mutable {
        if (::isatty(STDERR_FILENO)) return showProgress(text);
        if (const Nanoseconds now = steadyNow(); now >= next) {
            next = now + std::max<Nanoseconds>(std::chrono::milliseconds(500), (now - began) / 100);
            announce(text);
        }
    };
    FollowProgress progress(showStatus, [this](const std::string& text) { announce(text); });
    return {.onReport = [progress](const Report& report) mutable { progress.take(report); }};
}

void OutsideCommand::announce(const std::string& text) {
    showProgress({});
    if (!options_.quiet) std::fprintf(stderr, "%s\n", text.c_str());
}

int OutsideCommand::finish(const OutsideRun& run, const Report& report) {
    const bool recorded = record(run, report);
    printReport(report);
    return recorded && report.status != RunState::Failed ? kDone : kRunFailed;
}

void OutsideCommand::printReport(const Report& report) {
    printResult(toJson(report), outsideText(report));
    std::fflush(stdout);
    const bool hasShownVerdict = !options_.json && ::isatty(STDOUT_FILENO) && ::isatty(STDERR_FILENO);
    if (report.status == RunState::Failed || report.outside->problem)
        std::fputs(failureText(report, !hasShownVerdict).c_str(), stderr);
}

bool OutsideCommand::record(const OutsideRun& run, const Report& report) {
    showProgress({});
    if (!recorder_) return true;
    run.publish(report, *recorder_);
    recorder_->finish();
    if (recorder_->failed()) std::fprintf(stderr, "rondo-cli: %s\n", recorder_->missing().c_str());
    return !recorder_->failed();
}

void OutsideCommand::printResult(const boost::json::value& json, const std::string& text) {
    showProgress({});
    if (!options_.forWindow) print(options_.json ? prettyPrint(json) + '\n' : text);
}

}  // namespace rondo::cli
