#include <unistd.h>

#include <filesystem>
#include <thread>

#include "app/cli/commands.h"
#include "app/cli/outside_command.h"
#include "app/command_line/program.h"
#include "engine/base/resources.h"
#include "engine/base/text_file.h"

namespace rondo::cli {

int followCommand(const FollowOptions& options) {
    using namespace std::chrono_literals;
    constexpr auto kPatience = 10s;
    constexpr std::size_t kMaxWatcherBytes = 1 << 20;
    if (options.printsWatcher) {
        print(valueOrThrow(
            readTextFile(resourcesFolder() + "/python/rondo_watch.py", kMaxWatcherBytes, "the watcher")));
        return kDone;
    }
    if (options.folder.empty())
        throw BadInput(Problem{"follow", "expected a folder of records, or - for standard input"});
    const bool isPipe = options.folder == "-";
    std::error_code error;
    if (!isPipe && std::filesystem::exists(options.folder, error) &&
        !std::filesystem::is_directory(options.folder, error))
        throw BadInput(Problem{options.folder, "expected the folder that was given to `rondo_watch.py run`"});
    OutsideCommand command(options.output);
    live::WatchedJob job(isPipe ? live::recordsInPipe(STDIN_FILENO) : live::recordsInFolder(options.folder),
                         "Watched job", command.audience());
    const Nanoseconds began = steadyNow();
    for (bool isSilent = false; !command.stopToken().stop_requested() && job.update();
         std::this_thread::sleep_for(20ms)) {
        if (!isPipe && !job.hasRecords() && steadyNow() - began > kPatience)
            throw BadInput(Problem{options.folder,
                                   "no records have appeared here. Start the job with `python3 "
                                   "rondo_watch.py run FOLDER COMMAND`"});
        if (!std::exchange(isSilent, job.sourceSilence() > kPatience) && isSilent)
            command.announce("Nothing has arrived on standard input for 10 s.");
    }
    profiler::TraceOutcome outcome = job.outcome();
    const bool isCut = outcome.report.status == RunState::Running && !job.isSourceOpen();
    if (isCut) outcome.report.notices.emplace_back("Standard input ended before the job did.");
    outcome.report.wallSeconds = secondsOf(steadyNow() - began);
    const int code = command.finish(outcome.run, outcome.report);
    return isCut ? kRunFailed : code;
}

}  // namespace rondo::cli
