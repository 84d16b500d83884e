#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "app/cli/follow_progress.h"
#include "app/command_line/event_stream.h"
#include "app/command_line/interrupt.h"
#include "app/command_line/options.h"
#include "engine/events/recording.h"
#include "engine/outside/live/watched_job.h"
#include "engine/outside/script/launch.h"

namespace rondo::cli {

/// What the commands for scripts, exercises and traces share: Ctrl-C, progress and the recording.
class OutsideCommand {
  public:
    /// Throws BadInput if the recording cannot be written.
    explicit OutsideCommand(const OutsideOutput& options);
    ~OutsideCommand() { showProgress({}); }

    bool records() const { return recorder_ != nullptr; }
    std::stop_token stopToken() const { return stop_.get_token(); }
    /// An empty text clears the progress.
    void showProgress(const std::string& text);
    /// A launch that stops, prints and shows its progress through this command.
    ScriptLaunch launchOf(const std::string& script, const std::string& python);

    /// Shows a real job while it runs: in the terminal, or as events for the window.
    live::WatchedJob::Audience audience();
    /// Prints a line that stays above the progress.
    void announce(const std::string& text);

    /// Records and prints a run, and returns the exit code.
    int finish(const OutsideRun& run, const Report& report);
    /// Returns false, with a message, if the recording is incomplete.
    bool record(const OutsideRun& run, const Report& report);
    /// Its problem comes last, on standard error.
    void printReport(const Report& report);
    /// Prints one of the two forms of the result.
    void printResult(const boost::json::value& json, const std::string& text);

  private:
    const OutsideOutput options_;
    std::unique_ptr<Recorder> recorder_;
    std::stop_source stop_;
    Interrupt interrupt_;
    std::optional<InputReader> window_;
    std::optional<EventStream> events_;
    bool showsProgress_ = false;
};

}  // namespace rondo::cli
