#include "engine/training/messages/join_status.h"

#include "engine/base/json/json_line.h"
#include "engine/comm/control/progress_rule.h"

namespace rondo {

std::string toLine(const JoinStatus& status) {
    return jsonLineOf(status);
}

Result<JoinStatus> parseJoinStatus(std::string_view line) {
    return parseJsonLine<JoinStatus>(line, "status line");
}

std::string textOf(const JoinStatus& status) {
    using Kind = JoinStatus::Kind;
    switch (status.kind) {
        case Kind::Dialling:
            return "connecting";
        case Kind::Joined:
            return "joined as " + status.name;
        case Kind::Training:
            return "training as rank " + std::to_string(status.rank) + " of " +
                   std::to_string(status.workers) +
                   (status.run.empty() ? std::string() : " in " + status.run) +
                   (status.privacy.empty() ? std::string() : ". " + status.privacy);
        case Kind::Waiting:
            if (status.why.starts_with(kHeldBackDetail)) return status.why;
            return "waiting for the next run" + (status.why.empty() ? std::string() : ": " + status.why);
        case Kind::Lost:
            if (status.againIn == 0) return status.why + "; waiting for the host";
            return status.why + "; reconnecting in " + std::to_string(status.againIn) + " s";
        case Kind::OwnData:
        case Kind::Over:
            return status.why;
    }
    return {};
}

}  // namespace rondo
