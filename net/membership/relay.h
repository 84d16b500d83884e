#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "engine/base/timeouts.h"
#include "engine/comm/probe/transfer_slice.h"
#include "net/membership/host.h"

namespace rondo::net {

/// Carries messages between ranks that can't reach each other: pairs their relay connections and sends each
/// one's messages to the other, unchanged. While one rank doesn't read, nothing is read from the other, so
/// little memory is needed. Any thread; the io thread must outlive it.
class Relay {
  public:
    struct Options {
        std::chrono::steady_clock::duration patience =
            std::chrono::seconds(10);  ///< until the second rank must have come
        /// When a member is gone, its relay connections end after so long without a byte.
        std::chrono::steady_clock::duration silence = timeouts().silence;
        /// With more bytes waiting for one rank, nothing is read from the other.
        std::size_t ahead = std::size_t{4} << 20;
        std::size_t mostLinks = 4096;  ///< pairs, and ranks that wait for the other
    };
    /// `tell`: sends the message to the member that carries out that rank; called on the io thread.
    using Tell = std::function<void(Rank, const Relayed&)>;
    Relay(IoThread& io, Options options, Tell tell);
    ~Relay();  ///< closes all connections; `tell` isn't called any more
    Relay(const Relay&) = delete;
    Relay& operator=(const Relay&) = delete;

    /// To be called by HostHandlers::relay.
    void take(RelayRequest request);
    /// To be called by HostHandlers::memberGone. What the member has sent still reaches the other rank.
    void memberGone(MemberId member);

    /// Changes while bytes move on that relay connection of the rank; 0 if it has none. Only on the io
    /// thread.
    std::int64_t bytesFrom(Rank rank, const RelayPart& part) const;

    /// What has reached the relay in that generation since the last call, measured as by an ArrivalCounter.
    /// The relay forwards only whole messages, so their receivers cannot see how fast they were sent. Only on
    /// the io thread.
    std::vector<TransferSlice> takeArrivals(std::uint32_t generation) const;

    struct Figures {
        std::size_t waiting = 0;  ///< ranks whose partner hasn't come
        std::size_t pairs = 0;
        std::size_t mostWaitingBytes = 0;  ///< for one rank, since the start
        std::int64_t bytes = 0;            ///< forwarded since the start
    };
    Figures figures() const;

  private:
    struct Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace rondo::net
