#include "app/cli/outside_command.h"

#include <unistd.h>

#include <cstdio>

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
        if (!text.empty()) print(text + '\n');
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
