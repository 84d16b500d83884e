#pragma once

#include <cstdint>
#include <optional>

namespace rondo::platform {

/// The state of a TCP connection, from TCP_INFO. Counters are totals.
struct TcpState {
    std::int64_t delivered = 0;    ///< bytes that the peer's kernel has acknowledged
    std::int64_t outstanding = 0;  ///< bytes that are queued or in flight
    std::int64_t segmentBytes = 0, peerWindow = 0;
    std::int64_t segments = 0, retransmitted = 0;  ///< the latter without needless retransmissions
    double roundTrip = 0, minRoundTrip = 0;        ///< in seconds
    double windowLimitedSeconds = 0;               ///< in which the peer had no room for more
    bool recoversLoss = false;
    std::int64_t received = 0;  ///< bytes that have arrived, whether they have been read or not
};

/// None if the descriptor is no TCP socket, or the kernel is older than Linux 5.4.
std::optional<TcpState> tcpStateOf(int socket);

/// A number that no other socket will have, whereas descriptors are reused. 0 if this is no socket.
std::uint64_t socketIdentity(int socket);

}  // namespace rondo::platform
