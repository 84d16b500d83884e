#pragma once

#include <cstdint>
#include <map>

#include "engine/base/clock.h"
#include "engine/comm/network_terms.h"

namespace rondo {

/// True if a fairly shared path with this one-way latency, in seconds, is long enough for slow start.
bool startsSlowly(double latency);
/// False if no path of the cluster can be that long. Client devices are not considered.
bool hasLongPaths(const ClusterSpec& cluster);

/// TCP's slow start in one direction of a connection. The window begins with ten segments, and doubles with
/// every round trip until it fills the path. It halves for each timeout that the connection has been idle.
///
/// The window gives a lower bound for the end of a transfer. The transfer's bytes also need their share of
/// each link, and it ends at the later of the two times.
struct CongestionWindow {
    static constexpr std::int64_t kInitialBytes = 14'480, kMaxBytes = std::int64_t{1} << 50;

    std::int64_t bytes = kInitialBytes;
    Picoseconds lastSent{0};  ///< the connection is idle from then on

    /// Returns when the last byte of a message leaves, if the message has `path` to itself.
    Picoseconds send(Picoseconds ready, double messageBytes, const LinkTerms& path);
    /// Other transfers have delayed the latest message until `end`.
    void keepBusyUntil(Picoseconds end);
    /// False for values that only a damaged file can have.
    bool isPossible() const;
    bool operator==(const CongestionWindow&) const = default;
};
/// By a number that their owner gives each connection. A missing window is a new one.
using CongestionWindows = std::map<std::int64_t, CongestionWindow>;

}  // namespace rondo
