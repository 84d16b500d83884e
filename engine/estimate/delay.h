#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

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
    PassOverhead,
    Recovery
};
constexpr auto namesOf(BottleneckKind) {
    return nameList("none", "worker", "link", "server", "latency", "bubble", "cpu", "data", "compression",
                    "pass_overhead", "recovery");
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

/// One thing in a cluster that costs time. cause_words.h turns these into a sentence.
struct CausePart {
    enum class What {
        Straggler,  ///< `value` times slower
        LargerShard,
        UnevenSplit,  ///< what a split of the batch by speed leaves of a straggler
        Stage,        ///< with `value` times the average work
        // These last for the fraction `value` of the time.
        CoreWait,
        Standstill,
        // These have a bandwidth of `value` Gbit/s.
        SlowLink,
        ServerLink,
        SaturatedServerLink,
        Medium,
        Uplink,
        AllLinks,
        DistantLink,  ///< with a latency of `value` seconds
        LossyLink,
        Hub,  ///< the worker through which all traffic passes
        Relay,
        Latency,
        ServerUpdate,
        Compression,
        PassOverhead,
        Bubble,
        Fault
    };
    What what = What::Straggler;
    std::optional<std::int32_t> rank = {};
    double value = 0;
    std::int64_t count = 1;  ///< of workers or links; `rank` and `value` are those of the worst
    std::optional<std::int32_t> site = {};  ///< of an uplink or a medium, as an index into `cluster.sites`
};

/// Time that a run loses to one cause, which is the time that removing the cause would gain.
struct Delay {
    BottleneckKind kind = BottleneckKind::None;
    std::optional<std::int32_t> rank;      ///< the slow worker or client, or the owner of the slow link
    double stepSeconds = 0;                ///< lost in an average step
    std::string cause = {};                ///< a sentence without its full stop: "Worker 2 has a slow link"
    std::optional<MinorDelay> minor = {};  ///< the largest loss, if `kind` is None
    /// What `cause` says, if dry runs have found it; the most costly part first. It is not stored.
    std::vector<CausePart> parts = {};
    bool isOfSlowPart = false;  ///< a slow worker, link or uplink, and not an overhead of the strategy
    /// Sentences like `cause`: its part of the step's account, and the step of a repetition without it.
    std::string part = {}, saving = {};

    static void fields(auto& io, auto& delay) {
        io("kind", delay.kind);
        io.optional("rank", delay.rank);
        io("step_seconds", delay.stepSeconds);
        io("cause", delay.cause);
        io.optional("minor", delay.minor);
        io.optional("of_slow_part", delay.isOfSlowPart);
        io.optional("part", delay.part);
        io.optional("saving", delay.saving);
    }
    /// Its kind and rank follow from the first part.
    static Delay of(std::vector<CausePart> parts, double stepSeconds);
    bool operator==(const Delay& other) const {
        return std::tie(kind, rank, stepSeconds, cause, minor) ==
               std::tie(other.kind, other.rank, other.stepSeconds, other.cause, other.minor);
    }
};

}  // namespace rondo
