#include <future>
#include <mutex>

#include "app/cli/commands.h"
#include "app/command_line/poll_console.h"

namespace rondo::cli {

int answerCommand(const AnswerOptions& options) {
    const HostToJoin host =
        hostToJoin(options.join, codeGiven(options.code), options.fingerprint, options.plain);
    const JoinReport report("rondo-cli answer", options.parent, false);
    std::promise<JoinStatus> ended;
    std::future<JoinStatus> ending = ended.get_future();
    std::once_flag once;
    const auto onStatus = [&](const JoinStatus& status) {
        if (status.kind != JoinStatus::Kind::Over) return report.tell(status);
        std::call_once(once, [&] { ended.set_value(status); });
    };
    const auto leave = [&] { onStatus({.kind = JoinStatus::Kind::Over, .why = "left", .well = true}); };
    const auto onInputEnd = [&] {
        if (options.parent.leaveOnEof) leave();
    };
    const Interrupt interrupt(leave);
    report.tell({.kind = JoinStatus::Kind::Dialling});
    {
        PollConsole console({host, options.name, options.parent.json, onStatus, onInputEnd});
        console.start();
        ending.wait();
    }
    const JoinStatus last = ending.get();
    return report.over(last.why, last.well, last.mayRetry);
}

}  // namespace rondo::cli
