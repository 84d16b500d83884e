#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/events/event.h"
#include "engine/results/outside_report.h"

namespace rondo {

enum class CallKind {
    Send,
    Receive,
    Barrier,
    Broadcast,
    Reduce,
    AllReduce,
    Gather,
    AllGather,
    Scatter,
    ReduceScatter,
    AllToAll
};
constexpr auto namesOf(CallKind) {
    return nameList("send", "recv", "barrier", "broadcast", "reduce", "all_reduce", "gather", "all_gather",
                    "scatter", "reduce_scatter", "all_to_all");
}

/// The interface through which a script makes a call. It decides how calls match, and the words for mistakes.
enum class CallApi : std::uint8_t { Torch, Mpi };
constexpr auto namesOf(CallApi) {
    return nameList("torch", "mpi");
}

/// What a rank of a script asks of the engine. resources/python/README.md says which action has which fields.
struct RankRequest {
    /// From Wait on, an action ends a batch of requests.
    enum class Action {
        Compute,
        Sleep,
        Group,
        NewGroup,
        Post,
        Step,
        Loss,
        Notice,
        Remark,
        Target,
        Case,
        Wait,
        Poll,
        Clock,
        Exit,
        Fail,
        Spawn
    };
    friend constexpr auto namesOf(Action) {
        return nameList("compute", "sleep", "group", "new_group", "post", "step", "loss", "notice", "remark",
                        "target", "case", "wait", "poll", "clock", "exit", "fail", "spawn");
    }

    Action action = Action::Exit;
    std::string file;
    std::int32_t line = 0;
    std::string name, span, text;
    std::optional<double> amount, measured, minimum;
    Phase phase = Phase::Other;
    std::int32_t step = 0;
    MistakeKind problem = MistakeKind::Exception;

    std::int64_t call = 0, tag = 0;
    CallKind kind = CallKind::Barrier;
    CallApi api = CallApi::Torch;
    bool bufferable = false;  ///< a send that may complete before its receive is posted
    bool probes = false;      ///< a receive that leaves its message for a later one
    std::int64_t round = 0;   ///< the latest round of the calls that the rank has waited for
    /// Under NCCL, the number of earlier messages in this direction between the two ranks.
    std::optional<std::int64_t> sequence;
    std::string group, dtype, op;
    Rank peer{kNone};  ///< the other end, or a collective's root
    std::int64_t elements = 0, elementBytes = 0;
    std::vector<Rank> members;
    /// Elements by member, for a collective whose parts may differ in size. Without `receives`, any size
    /// fits.
    std::vector<std::int64_t> sends, receives;

    bool acceptsTag(std::int64_t sent) const { return tag == sent || (api == CallApi::Mpi && tag == kNone); }
};

/// Reads one line from Python, which is never empty. Throws std::runtime_error if it breaks the protocol.
std::vector<RankRequest> parseRankRequests(std::string_view line);
/// The script shares a process with Rondo's Python package, so nothing that arrives from there is trusted.
void requireProtocol(bool holds, const std::string& what);

}  // namespace rondo
