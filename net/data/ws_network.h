#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/comm/rank_network.h"

namespace rondo::net {

class LinkMonitor;

/// The most that a rank accepts from its peers.
struct DataLimits {
    std::int64_t longestMessage = std::int64_t{1}
                                  << 30;  ///< payload bytes; a longer message ends its connection
    /// Bytes received from one connection before they were asked for. With more, the connection isn't read
    /// until some are taken, so that the sender waits.
    std::int64_t early = std::int64_t{64} << 20;
};

/// How a rank reaches another.
struct PeerRoute {
    bool dialled = false;       ///< this rank has dialled
    std::string address;        ///< of the other end of the connection
    bool relayed = false;       ///< at least one lane goes through the host, whose address this is then
    bool sameComputer = false;  ///< both ends have the same address
};

/// Connects the peers that a rank has not needed so far. Thread: any.
class DeferredPeers {
  public:
    virtual ~DeferredPeers() = default;
    /// Returns at once. The lane gets the connection when it is made.
    virtual void connect(Rank peer, Lane lane) = 0;
    virtual std::string whyUnconnected() = 0;
};

/// The data connections of one rank over WebSockets: one per peer and lane, made by connectWorld. The first
/// call that needs a deferred peer waits for its connection.
///
/// It has no threads of its own. A lane's connections are read and written by the lane's thread during its
/// communicator's calls, so a message costs no thread switch; between calls the bytes wait in the kernel. A
/// send is finished when all bytes are in the kernel. Payloads aren't copied: they are sent from where they
/// are (masked on the way if this rank has dialled), and handed out where they were received.
///
/// A peer that breaks the protocol is disconnected and counts as gone; the error gives the reason. If a rank
/// waits for one message while others that it hasn't asked for have reached DataLimits::early, it gets
/// CommError::Deadlock.
///
/// After any error except PeerGone, connections on which a message was interrupted are closed.
class WsNetwork final : public RankNetwork {
  public:
    struct Impl;
    explicit WsNetwork(std::unique_ptr<Impl> impl);
    /// Waits up to a second until the receivers have taken what is in the kernel.
    ~WsNetwork() override;

    Rank rank() const override;
    int worldSize() const override;
    Communicator& communicator(Lane lane) override;
    const TrafficMeter& meter(Lane lane) const override;
    void observe(Lane lane, DeliveryObserver* observer) override;
    void settle(Lane lane) override;
    void feel(const LinkState& links) override;
    void leave() override;
    void cancel(const std::string& why) override;

    /// How each of the connected ranks is reached.
    std::map<Rank, PeerRoute> routes() const;
    std::shared_ptr<LinkMonitor> monitor() const;

  private:
    std::unique_ptr<Impl> impl_;
};

}  // namespace rondo::net
