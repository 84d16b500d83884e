#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/functions.h"
#include "engine/comm/slow_start.h"

namespace rondo {

/// When a member of a ring has sent its last message, and when it has received its last one.
struct RingEnd {
    Picoseconds sent{0}, received{0};
};

/// The message that a member receives in a step.
struct RingArrival {
    std::size_t member = 0, step = 0;
    Picoseconds sent{0}, received{0};
};

/// The connections of a ring whose path is long enough for slow start.
struct RingWindows {
    LinkTerms path;
    std::span<const std::int64_t> bytes;  ///< of each member's first message
    std::span<CongestionWindow> windows;  ///< of each member's connection; empty on a short path
};

/// The times of the N−1 steps of a ring that has equal links to itself. They are those of NetworkModel to
/// the picosecond, for a few arithmetic operations per message.
///
/// Member i enters at `entered[i]`. Its first message occupies a NIC for `holds[i]`, and each later one is as
/// large as the one it has just received. It finishes a step when its own message has left and that of its
/// left neighbour has arrived: t'[i] = max(t[i] + h[i], t[i−1] + h[i−1] + α). A window may hold
/// a message back beyond that, but its sender does not wait.
///
/// `transfers` gets the intervals in which a member has a message on the wire, in order for each member.
/// `arrivals` gets the messages of the first `observed` members, likewise.
std::vector<RingEnd> ringTimes(std::span<const Picoseconds> entered, std::span<const Picoseconds> holds,
                               Picoseconds latency, const RingWindows& connections,
                               FunctionRef<void(std::size_t member, Picoseconds, Picoseconds)> transfers,
                               std::size_t observed, FunctionRef<void(const RingArrival&)> arrivals);

}  // namespace rondo
