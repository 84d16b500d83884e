#pragma once

#include <atomic>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include "net/rendezvous/peer_handshake.h"
#include "net/rendezvous/peer_listener.h"

namespace rondo::net {

/// A rank of this process that waits for other ranks to dial.
class ExpectedPeers {
  public:
    virtual ~ExpectedPeers() = default;
    /// The key of that pair of ranks; none: the hello isn't for this rank.
    virtual std::optional<Secret32> keyOf(const PeerHello& hello) const = 0;
    /// Whether the connection is needed. If so, either `connected` or `lost` follows.
    virtual bool reserve(const PeerHello& hello) = 0;
    virtual void connected(const PeerHello& hello, std::unique_ptr<WebSocket> connection) = 0;
    virtual void lost(const PeerHello& hello) = 0;
    /// See PeerListener::awaitedAtRelay. It may be meant for another world.
    virtual void awaitedAtRelay(const Relayed& relayed) = 0;
};

/// The implementation of PeerListener. On its thread, except `counts`.
class PeerAcceptor : public std::enable_shared_from_this<PeerAcceptor> {
  public:
    /// Throws boost::system::system_error.
    PeerAcceptor(IoThread& io, PeerListener::Options options);
    void open();
    void close();
    std::uint16_t port() const { return port_; }
    PeerListener::Counts counts() const;
    bool secure() const { return tls_ != nullptr; }

    void expect(std::weak_ptr<ExpectedPeers> rank);
    void forget(const ExpectedPeers* rank);
    void awaitedAtRelay(const Relayed& relayed);

  private:
    struct NewPeer;
    using NewPeers = std::list<std::shared_ptr<NewPeer>>;

    void admit(StreamSocket::Socket socket);
    asio::awaitable<void> serve(std::shared_ptr<NewPeer> peer);
    /// Waits until a rank expects this peer, as long as the connection stands.
    asio::awaitable<std::shared_ptr<ExpectedPeers>> rankFor(NewPeer& peer, const PeerHello& hello);

    IoThread& io_;
    const PeerListener::Options options_;
    TlsContext tls_;
    const std::shared_ptr<Acceptor> acceptor_;
    std::uint16_t port_ = 0;
    std::vector<std::weak_ptr<ExpectedPeers>> expecting_;
    std::deque<Relayed> atRelay_;  ///< the latest, for a rank that has yet to begin its world
    NewPeers newPeers_;            ///< not proven yet, oldest first
    std::atomic<std::uint64_t> called_ = 0, refused_ = 0;
    std::atomic<std::size_t> unproven_ = 0;
};

}  // namespace rondo::net
