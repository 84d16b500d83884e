#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/names.h"

namespace rondo {

/// What a piece of a step's time is spent on.
enum class StepResource : std::uint8_t {
    Compute,       ///< a worker's forward and backward passes
    Update,        ///< its optimiser step
    PassOverhead,  ///< the fixed time of a stage's passes
    Codec,
    Server,
    Bandwidth,
    Latency,
    SlowStart,
    Window,  ///< TCP's largest window, which cannot fill the path
    Bubble,
    Waiting  ///< for a client to become available
};
constexpr auto namesOf(StepResource) {
    return nameList("compute", "update", "pass_overhead", "codec", "server", "bandwidth", "latency",
                    "slow_start", "window", "bubble", "waiting");
}
constexpr bool isComputing(StepResource kind) {
    return kind <= StepResource::Server;
}
constexpr bool isCommunication(StepResource kind) {
    return kind >= StepResource::Bandwidth && kind <= StepResource::Window;
}
/// As within a sentence: "computation", "TCP's slow start".
std::string resourceNoun(StepResource kind);

struct AccountEntry {
    StepResource kind = StepResource::Compute;
    std::string resource;  ///< "worker 2's compute", "the server's link"
    double seconds = 0;

    static void fields(auto& io, auto& entry) {
        io("resource", entry.resource);
        io("kind", entry.kind);
        io("seconds", entry.seconds, 0);
    }
    bool operator==(const AccountEntry&) const = default;
};
/// The parts of a predicted step or round, the largest first. They add up to it. account/ makes them.
using StepAccount = std::vector<AccountEntry>;

double secondsIn(const StepAccount& account);
double secondsIn(const StepAccount& account, StepResource kind);
/// One entry for each kind that occurs, in the order of the kinds.
StepAccount summedByKind(const StepAccount& account);

}  // namespace rondo
