#pragma once

#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "net/rendezvous/connect_world.h"
#include "net/rendezvous/peer_acceptor.h"
#include "net/websocket/io_thread.h"

namespace rondo::net {

/// Connects one rank with the others of its world: dials, accepts, and opens relays, until a pair has one
/// connection per lane. If a pair gets several, the rank that should dial (PeerPlace::dial) decides which one
/// both keep. A deferred pair begins when either of its ranks asks for it.
///
/// Thread: the listener's, unless a function says otherwise.
class Rendezvous final : public ExpectedPeers,
                         public DeferredPeers,
                         public std::enable_shared_from_this<Rendezvous> {
  public:
    /// `secure`: connections from here are encrypted, as those to the listener are.
    Rendezvous(IoThread& io, const WorldPlan& plan, bool secure);
    void begin();
    /// Ends all attempts.
    void abandon();

    struct Connected {
        Rank peer;
        Lane lane;
        bool dialled = false, relayed = false;
        bool sameComputer = false;  ///< both ends have the same address
        std::string address;
        std::unique_ptr<WebSocket> connection;  ///< detached from its io_context
        int socket = -1;                        ///< of that connection
    };
    /// Any thread. Blocks until all but the deferred ranks are connected; throws CommError.
    std::vector<Connected> await();
    /// Any thread. `take` gets each connection that await() has not returned, until abandon().
    void passOnLater(std::function<void(Connected)> take);
    const WorldPlan& plan() const { return plan_; }

    void connect(Rank peer, Lane lane) override;
    std::string whyUnconnected() override;

    void awaitedAtRelay(const Relayed& relayed) override;
    std::optional<Secret32> keyOf(const PeerHello& hello) const override;
    bool reserve(const PeerHello& hello) override;
    void connected(const PeerHello& hello, std::unique_ptr<WebSocket> connection) override;
    void lost(const PeerHello& hello) override;

  private:
    using Time = std::chrono::steady_clock::time_point;
    /// One way to reach a peer: by dialling it, or through the relay. Its pointers show what is going on, so
    /// that it can be cancelled.
    struct Attempts {
        asio::steady_timer* pause = nullptr;
        AddressLookup* lookup = nullptr;
        WebSocket* connection = nullptr;
        std::string problem;  ///< why the last attempt failed
        void cancel();
    };
    /// The attempts at one of a peer's addresses.
    struct Dialling : Attempts {
        std::string host;
        bool answered = false;  ///< that machine has accepted; the rank may not have begun this world yet
    };
    struct Pair {
        PeerPlace place;
        Lane lane = Lane::Compute;
        Secret32 key{};
        bool begun = false;
        bool reserved = false;  ///< a connection has been chosen, but isn't ready yet
        bool connected = false;
        bool reachable = false;          ///< it has answered at least once
        std::vector<Dialling> dialling;  ///< the preferred address first
        Attempts relaying;
    };

    void begin(Pair& pair, Time dialFrom, Time relayFrom);
    asio::awaitable<void> dial(Pair& pair, Dialling& attempts, Time from);
    asio::awaitable<void> dialOnce(Pair& pair, Dialling& attempts);
    asio::awaitable<void> relay(Pair& pair, Time from);
    asio::awaitable<void> relayOnce(Pair& pair);
    /// Waits until then; false: no further attempt is needed.
    asio::awaitable<bool> mayTry(const Pair& pair, Attempts& attempts, Time at);
    asio::awaitable<std::vector<tcp::endpoint>> lookUp(Attempts& attempts, const Url& place);
    /// Closes the connection at that time, unless the timer is destroyed before.
    void closeAt(Timer& timer, WebSocket& connection, Time at) const;
    void failed(Attempts& attempts, const std::string& problem);
    enum class Way { Accepted, Dialled, Relayed };
    void keep(Pair& pair, Way way, std::unique_ptr<WebSocket> connection);
    Pair* find(Rank peer, Lane lane);
    std::string missingRanks() const;

    IoThread& io_;
    const WorldPlan plan_;
    TlsContext tls_;
    std::atomic<Time> deadline_, progressAt_{};
    std::vector<std::unique_ptr<Pair>> pairs_;
    bool over_ = false;
    int joiningRelays_ = 0;  ///< connections to the host that it has not welcomed yet

    std::mutex mutex_;  // for what follows
    std::condition_variable_any changed_;
    std::vector<Connected> connected_;
    std::function<void(Connected)> takeLater_;
    std::size_t missing_ = 0;  ///< of the pairs that are not deferred
    std::string missingWords_;
};

}  // namespace rondo::net
