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
/// every round trip until it fills the path, or reaches the 4 MiB that Linux lets a socket have in flight.
/// It halves for each timeout that the connection has been idle. Messages that begin within one round trip
/// share its window.
///
/// The window gives a lower bound for the end of a transfer. The transfer's bytes also need their share of
/// each link, and it ends at the later of the two times.
struct CongestionWindow {
    static constexpr std::int64_t kInitialBytes = 14'480, kMaxBytes = std::int64_t{4} << 20;

    /// In seconds. One of them is 0.
    struct Parts {
        double atBandwidth = 0, atLargestWindow = 0;
    };

    std::int64_t bytes = kInitialBytes;
    Picoseconds lastSent{0};  ///< the connection is idle from then on
    /// The latest round trip: its window, what has been sent in it, and when that is acknowledged.
    std::int64_t allowed = 0, inFlight = 0;
    Picoseconds acknowledged{0};

    /// Returns when the last byte of a message leaves, if the message has `path` to itself.
    /// `parts` gets what that time consists of, besides slow start.
    Picoseconds send(Picoseconds ready, double messageBytes, const LinkTerms& path, Parts* parts = nullptr);
    /// What send() does if the message neither waits nor changes the window's size; otherwise it does
    /// nothing, and returns false. The connection must be neither busy nor idle for its timeout, and the
    /// largest window must fill the path. The caller sets `lastSent`.
    bool sendAtOnce(Picoseconds ready, std::int64_t messageBytes, Picoseconds roundTrip) {
        if (ready < acknowledged) {
            if (2 * (inFlight + messageBytes) > allowed) return false;
            inFlight += messageBytes;
            return true;
        }
        if (2 * messageBytes > bytes || bytes > kMaxBytes) return false;
        allowed = bytes;
        inFlight = messageBytes;
        acknowledged = ready + roundTrip;
        return true;
    }
    /// For a connection whose next message follows an answer to the latest one.
    void endRoundTrip() { *this = {bytes, lastSent}; }
    /// True if even the largest window cannot fill the path.
    static bool limits(const LinkTerms& path) { return path.bytesPerSecond * 2 * path.latency > kMaxBytes; }
    static double timeoutOn(const LinkTerms& path) { return 2 * path.latency + 0.2; }
    /// Other transfers have delayed the latest message until `end`.
    void keepBusyUntil(Picoseconds end);
    /// False for values that only a damaged file can have. A stored window may exceed kMaxBytes.
    bool isPossible() const;
    bool operator==(const CongestionWindow&) const = default;
};
/// By a number that their owner gives each connection. A missing window is a new one.
using CongestionWindows = std::map<std::int64_t, CongestionWindow>;

}  // namespace rondo
