#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/names.h"

namespace rondo {

/// What limits the speed of a run.
enum class BottleneckKind {
    None,
    Worker,
    Link,
    Server,
    Latency,
    Bubble,
    Cpu,
    Data,
    Compression,
    PassOverhead
};
constexpr auto namesOf(BottleneckKind) {
    return nameList("none", "worker", "link", "server", "latency", "bubble", "cpu", "data", "compression",
                    "pass_overhead");
}

/// True if the time that such a cause costs is spent in computation, and not in transfers or waiting.
constexpr bool isSpentComputing(BottleneckKind kind) {
    return kind == BottleneckKind::Worker || kind == BottleneckKind::Compression ||
           kind == BottleneckKind::PassOverhead;
}

/// A loss of time that is too small to be a bottleneck. Its fields are those of Delay.
struct MinorDelay {
    BottleneckKind kind = BottleneckKind::None;
    std::optional<std::int32_t> rank;
    double stepSeconds = 0;

    static void fields(auto& io, auto& delay) {
        io("kind", delay.kind);
        io.optional("rank", delay.rank);
        io("step_seconds", delay.stepSeconds);
    }
    bool operator==(const MinorDelay&) const = default;
};

/// Time that a run loses to one cause, which is the time that removing the cause would gain.
struct Delay {
    BottleneckKind kind = BottleneckKind::None;
    std::optional<std::int32_t> rank;      ///< the slow worker or client, or the owner of the slow link
    double stepSeconds = 0;                ///< lost in an average step
    std::string cause;                     ///< a sentence without its full stop: "Worker 2 has a slow link"
    std::optional<MinorDelay> minor = {};  ///< the largest loss, if `kind` is None

    static void fields(auto& io, auto& delay) {
        io("kind", delay.kind);
        io.optional("rank", delay.rank);
        io("step_seconds", delay.stepSeconds);
        io("cause", delay.cause);
        io.optional("minor", delay.minor);
    }
    bool operator==(const Delay&) const = default;
};

}  // namespace rondo
