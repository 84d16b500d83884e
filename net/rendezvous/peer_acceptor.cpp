#include "net/rendezvous/peer_acceptor.h"

#include <stdexcept>
#include <utility>

#include "net/websocket/io_thread.h"

namespace rondo::net {

/// A connection that hasn't proved yet that it comes from a rank.
struct PeerAcceptor::NewPeer {
    NewPeer(StreamSocket::Socket socket, asio::steady_timer::time_point until)
        : deadline(until),
          rankExpected(socket.get_executor(), until),
          connection(std::make_unique<WebSocket>(std::move(socket), false)) {
        boost::system::error_code ignored;
        address = connection->socket.socket().remote_endpoint(ignored).address().to_string();
    }
    bool closed() const { return !connection || !connection->socket.socket().is_open(); }
    void drop() {
        if (connection) connection->socket.close();
        rankExpected.cancel();
    }

    const asio::steady_timer::time_point deadline;
    asio::steady_timer rankExpected;  ///< cancelled whenever another rank waits to be dialled
    std::unique_ptr<WebSocket> connection;
    std::string address;
    NewPeers::iterator place;
    bool dropped = false;
};

PeerAcceptor::PeerAcceptor(IoThread& io, PeerListener::Options options)
    : io_(io), options_(std::move(options)), acceptor_(std::make_shared<Acceptor>(io.context())) {
    if (options_.secure) tls_ = peerServerContext(Identity());
    std::optional<asio::ip::address> address;
    if (!options_.address.empty()) address = asio::ip::make_address(options_.address);
    if (const auto error = acceptor_->listen(address, options_.port))
        throw boost::system::system_error(error);
    port_ = acceptor_->port();
}

void PeerAcceptor::open() {
    acceptor_->start(
        [self = shared_from_this()](StreamSocket::Socket socket) { self->admit(std::move(socket)); });
}

void PeerAcceptor::close() {
    acceptor_->close();
    for (const auto& peer : newPeers_) peer->drop();
    expecting_.clear();
}

PeerListener::Counts PeerAcceptor::counts() const {
    return {called_.load(), refused_.load(), unproven_.load()};
}

void PeerAcceptor::expect(std::weak_ptr<ExpectedPeers> rank) {
    for (const Relayed& relayed : atRelay_) rank.lock()->awaitedAtRelay(relayed);
    expecting_.push_back(std::move(rank));
    for (const auto& peer : newPeers_) peer->rankExpected.cancel();
}

void PeerAcceptor::awaitedAtRelay(const Relayed& relayed) {
    constexpr std::size_t kMaxRemembered = 256;
    if (atRelay_.size() == kMaxRemembered) atRelay_.pop_front();
    atRelay_.push_back(relayed);
    for (const auto& weak : expecting_)
        if (const auto rank = weak.lock()) rank->awaitedAtRelay(relayed);
}

void PeerAcceptor::forget(const ExpectedPeers* rank) {
    std::erase_if(expecting_, [&](const auto& weak) {
        const auto one = weak.lock();
        return !one || one.get() == rank;
    });
}

void PeerAcceptor::admit(StreamSocket::Socket socket) {
    ++called_;
    if (newPeers_.size() >= options_.mostUnproven)
        for (const auto& oldest : newPeers_) {
            if (std::exchange(oldest->dropped, true)) continue;
            oldest->drop();
            break;
        }
    auto peer =
        std::make_shared<NewPeer>(std::move(socket), std::chrono::steady_clock::now() + options_.deadline);
    peer->place = newPeers_.insert(newPeers_.end(), peer);
    unproven_ = newPeers_.size();
    spawn(io_.context(), [self = shared_from_this(), peer] { return self->serve(peer); });
}

asio::awaitable<void> PeerAcceptor::serve(std::shared_ptr<NewPeer> peer) {
    std::string problem;
    std::shared_ptr<ExpectedPeers> rank;
    PeerHello hello;
    bool proven = false, reserved = false;
    try {
        WebSocket& connection = *peer->connection;
        Timer deadline(io_);
        deadline.start(peer->deadline - std::chrono::steady_clock::now(),
                       [&connection] { connection.socket.close(); });
        if (tls_) co_await encrypt(connection.socket, *tls_, TlsSession::Side::Server);
        const ReceivedHello received = co_await receiveHello(connection);
        hello = received.hello;
        rank = co_await rankFor(*peer, hello);
        if (!rank) throw HandshakeFailed("no such pair of ranks");
        const Secret32 key = rank->keyOf(hello).value_or(randomSecret());
        if (!provesKey(received, key)) throw HandshakeFailed("authentication failed");
        proven = true;
        if (!rank->reserve(hello)) connection.refuse(CloseCode::Normal, "already connected");
        reserved = true;
        co_await sendWelcome(connection, received, key);
        co_await receiveUse(connection);
    } catch (const std::exception& error) {
        problem = peer->dropped ? "too many unauthenticated connections" : error.what();
    }
    if (peer->place != newPeers_.end()) newPeers_.erase(std::exchange(peer->place, newPeers_.end()));
    unproven_ = newPeers_.size();
    if (problem.empty()) {
        rank->connected(hello, std::move(peer->connection));
        co_return;
    }
    peer->connection.reset();
    if (reserved) rank->lost(hello);
    if (proven) co_return;  // the ranks have another connection by now
    ++refused_;
    if (options_.log) options_.log("data connection from " + peer->address + " refused: " + problem);
}

asio::awaitable<std::shared_ptr<ExpectedPeers>> PeerAcceptor::rankFor(NewPeer& peer, const PeerHello& hello) {
    while (!peer.closed() && std::chrono::steady_clock::now() < peer.deadline) {
        for (const auto& weak : expecting_)
            if (auto one = weak.lock(); one && one->keyOf(hello)) co_return one;
        co_await expiry(peer.rankExpected);
    }
    co_return nullptr;
}

PeerListener::PeerListener(Options options) : thread_(std::make_shared<IoThread>()) {
    try {
        acceptor_ = std::make_shared<PeerAcceptor>(*thread_, std::move(options));
    } catch (const boost::system::system_error& error) {
        throw std::runtime_error(std::string("can't listen for data connections: ") + error.what());
    }
    thread_->perform([&] { acceptor_->open(); });
}

PeerListener::~PeerListener() {
    thread_->perform([&] { acceptor_->close(); });
}

std::uint16_t PeerListener::port() const {
    return acceptor_->port();
}

void PeerListener::awaitedAtRelay(const Relayed& relayed) {
    thread_->post([acceptor = acceptor_, relayed] { acceptor->awaitedAtRelay(relayed); });
}

PeerListener::Counts PeerListener::counts() const {
    return acceptor_->counts();
}

}  // namespace rondo::net
