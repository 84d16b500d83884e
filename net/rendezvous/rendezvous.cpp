#include "net/rendezvous/rendezvous.h"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <span>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "engine/base/scope_exit.h"
#include "engine/base/timeouts.h"

namespace rondo::net {

namespace {

constexpr std::chrono::milliseconds kPause{100};  // between two attempts
/// Each of a peer's addresses is dialled this long before the next one, since a firewall gives no answer.
constexpr std::chrono::milliseconds kHeadStart{150};
constexpr std::size_t kMaxDialledAddresses = Ready::kMaxAddresses + 1;
/// A peer that was reached this way may still be getting ready: no relay is opened for this long.
constexpr std::chrono::milliseconds kAnsweredFor{8'000};
/// The host takes too many unproven connections for a flood (HostOptions::mostUntrusted).
constexpr int kMaxJoiningRelays = 2;

std::string nameOf(const PeerPlace& place) {
    const std::string preferred = place.host.substr(0, place.host.find(' '));
    return "rank " + std::to_string(place.rank.value) + " (" +
           (preferred.empty() ? "no address" : preferred + ':' + std::to_string(place.port)) + ")";
}

}  // namespace

Rendezvous::Rendezvous(IoThread& io, const WorldPlan& plan, bool secure)
    : io_(io), plan_(plan), deadline_(std::chrono::steady_clock::now() + plan.deadline) {
    if (secure) tls_ = peerClientContext();
    std::vector<char> known(static_cast<std::size_t>(std::max(plan.worldSize, 0)));
    for (const PeerPlace& place : plan.peers) {
        if (place.rank.value < 0 || place.rank.value >= plan.worldSize || place.rank == plan.rank ||
            std::exchange(known[place.rank.index()], 1))
            throw std::invalid_argument("rank " + std::to_string(place.rank.value) +
                                        " can't be a peer, or is named twice");
        if (place.key.size() != sizeof(Secret32))
            throw std::invalid_argument("the key for rank " + std::to_string(place.rank.value) +
                                        " isn't 32 bytes long");
        Pair pair{.place = place, .key = keyFrom(place.key), .begun = !plan.deferred.contains(place.rank)};
        std::istringstream hosts(place.host);
        for (std::string host; pair.dialling.size() < kMaxDialledAddresses && hosts >> host;)
            pair.dialling.push_back({{}, host});
        for (const Lane lane : plan.lanes) {
            pair.lane = lane;
            pairs_.push_back(std::make_unique<Pair>(pair));
            missing_ += pair.begun ? 1 : 0;
        }
    }
    for (int rank = 0; rank < plan.worldSize; ++rank)
        if (plan.fullMesh && rank != plan.rank.value && !known[static_cast<std::size_t>(rank)])
            throw std::invalid_argument("the plan lacks rank " + std::to_string(rank));
    missingWords_ = missingRanks();
}

void Rendezvous::begin() {
    const Time now = std::chrono::steady_clock::now();
    for (const auto& pair : pairs_)
        if (pair->begun)
            begin(*pair, pair->place.dial ? now : now + plan_.reverseAfter, now + plan_.relayAfter);
}

void Rendezvous::begin(Pair& pair, Time dialFrom, Time relayFrom) {
    const Time now = std::chrono::steady_clock::now();
    pair.begun = true;
    deadline_ = std::max(deadline_.load(), now + plan_.deadline);
    if (plan_.deferred.contains(pair.place.rank)) {
        const std::lock_guard lock(mutex_);
        missingWords_ = missingRanks();
    }
    if (pair.dialling.empty()) relayFrom = now;
    if (plan_.relay)
        spawn(io_.context(),
              [self = shared_from_this(), &pair, relayFrom] { return self->relay(pair, relayFrom); });
    for (Dialling& attempts : pair.dialling) {
        spawn(io_.context(), [self = shared_from_this(), &pair, &attempts, dialFrom] {
            return self->dial(pair, attempts, dialFrom);
        });
        dialFrom += kHeadStart;
    }
}

// The peer may not know that it is needed, so this rank dials at once, whichever of the two should.
void Rendezvous::connect(Rank peer, Lane lane) {
    io_.post([self = shared_from_this(), peer, lane] {
        const Time now = std::chrono::steady_clock::now();
        if (Pair* const pair = self->find(peer, lane); pair && !pair->begun)
            self->begin(*pair, now, now + self->plan_.relayAfter);
    });
}

// The peer could not reach this rank. Unless it decides, the other direction is still worth a try.
void Rendezvous::awaitedAtRelay(const Relayed& relayed) {
    const Time now = std::chrono::steady_clock::now();
    Pair* const pair = relayed.generation == plan_.generation ? find(relayed.peer, relayed.lane) : nullptr;
    if (pair && !pair->begun) begin(*pair, now, pair->place.dial ? now + plan_.reverseAfter : now);
}

std::string Rendezvous::whyUnconnected() {
    const std::lock_guard lock(mutex_);
    return "rank " + std::to_string(plan_.rank.value) + " has no connection to " + missingWords_;
}

void Rendezvous::abandon() {
    over_ = true;
    for (const auto& pair : pairs_) {
        for (Dialling& attempts : pair->dialling) attempts.cancel();
        pair->relaying.cancel();
    }
}

void Rendezvous::Attempts::cancel() {
    if (pause) pause->cancel();
    if (lookup) lookup->cancel();
    if (connection) connection->socket.close();
}

asio::awaitable<bool> Rendezvous::mayTry(const Pair& pair, Attempts& attempts, Time at) {
    if (over_ || pair.connected) co_return false;
    asio::steady_timer pause(io_.context(), at);
    attempts.pause = &pause;
    co_await expiry(pause);
    attempts.pause = nullptr;
    co_return !over_ && !pair.connected;
}

asio::awaitable<std::vector<tcp::endpoint>> Rendezvous::lookUp(Attempts& attempts, const Url& place) {
    AddressLookup lookup(io_.context(), place.host, place.port);
    struct Forget {
        Attempts& attempts;
        ~Forget() { attempts.lookup = nullptr; }
    } const atTheEnd{attempts};
    attempts.lookup = &lookup;
    co_return co_await lookup.endpoints();
}

void Rendezvous::closeAt(Timer& timer, WebSocket& connection, Time at) const {
    timer.start(std::min(deadline_.load(), at) - std::chrono::steady_clock::now(),
                [&connection] { connection.socket.close(); });
}

void Rendezvous::failed(Attempts& attempts, const std::string& problem) {
    // An attempt that the deadline has cut short must not hide why the earlier ones failed.
    if (!attempts.problem.empty() && std::chrono::steady_clock::now() >= deadline_.load()) return;
    attempts.problem = problem;
    const std::lock_guard lock(mutex_);
    missingWords_ = missingRanks();
}

// Dialling.

asio::awaitable<void> Rendezvous::dial(Pair& pair, Dialling& attempts, Time from) {
    const std::span<const Dialling> preferred(pair.dialling.data(), &attempts);
    const auto isPromising = [](const Dialling& other) { return other.answered && other.problem.empty(); };
    for (Time next = from; co_await mayTry(pair, attempts, next);
         next = std::chrono::steady_clock::now() + kPause) {
        if (pair.reserved) continue;  // another connection of this pair is about to be used
        if (std::ranges::any_of(preferred, isPromising)) continue;
        std::string problem;
        try {
            co_await dialOnce(pair, attempts);
        } catch (const boost::system::system_error& error) {
            problem = error.code() == asio::error::operation_aborted ? "timed out" : error.code().message();
        } catch (const std::exception& error) {
            problem = error.what();
        }
        attempts.connection = nullptr;
        attempts.answered = false;
        if (!problem.empty()) failed(attempts, problem);
    }
}

asio::awaitable<void> Rendezvous::dialOnce(Pair& pair, Dialling& attempts) {
    const Url place{false, attempts.host, pair.place.port};
    const auto endpoints = co_await lookUp(attempts, place);
    auto connection = std::make_unique<WebSocket>(StreamSocket::Socket(io_.context().get_executor()), true);
    attempts.connection = connection.get();
    Timer limit(io_);
    closeAt(limit, *connection, std::chrono::steady_clock::now() + timeouts().peerDial);
    co_await connection->socket.connect(endpoints);
    if (tls_) co_await encrypt(connection->socket, *tls_, TlsSession::Side::Client, place.host);
    attempts.answered = pair.reachable = true;
    const PeerHello hello{plan_.generation, plan_.rank, pair.place.rank, pair.lane};
    co_await greetPeer(*connection, place, hello, pair.key);
    // The rank that should dial decides: another connection of this pair may have been chosen meanwhile. If
    // the other rank decides, its welcome says that this connection is to be used.
    if (pair.place.dial && (pair.reserved || pair.connected)) {
        connection->sendClose(CloseCode::Normal);
        co_return;
    }
    pair.reserved = true;
    try {
        co_await sendUse(*connection);
    } catch (...) {
        pair.reserved = false;
        throw;
    }
    if (!pair.connected) keep(pair, Way::Dialled, std::move(connection));
}

// Relays.

asio::awaitable<void> Rendezvous::relay(Pair& pair, Time from) {
    for (Time next = from; co_await mayTry(pair, pair.relaying, next);
         next = std::chrono::steady_clock::now() + kPause) {
        if (joiningRelays_ >= kMaxJoiningRelays) continue;
        // The rank that should dial decides here too: while it is at the relay it accepts no other
        // connection.
        if (pair.place.dial) {
            const Time now = std::chrono::steady_clock::now();
            if (std::ranges::any_of(pair.dialling, &Dialling::answered) && now < from + kAnsweredFor)
                continue;
            if (pair.reachable && now < progressAt_.load() + plan_.relayAfter) continue;
            if (std::exchange(pair.reserved, true)) continue;
            for (const Dialling& attempts : pair.dialling)
                if (attempts.connection) attempts.connection->socket.close();
        }
        std::string problem;
        try {
            co_await relayOnce(pair);
        } catch (const boost::system::system_error& error) {
            problem = error.code() == asio::error::operation_aborted ? "timed out" : error.code().message();
        } catch (const std::exception& error) {
            problem = error.what();
        }
        pair.relaying.connection = nullptr;
        if (pair.connected) co_return;
        if (pair.place.dial) pair.reserved = false;
        if (!problem.empty()) failed(pair.relaying, problem);
    }
}

asio::awaitable<void> Rendezvous::relayOnce(Pair& pair) {
    // The wait for the peer does not count, or two ranks could each wait for the other's turn.
    ++joiningRelays_;
    std::optional<ScopeExit> joining(std::in_place, [self = shared_from_this()] { --self->joiningRelays_; });
    const auto endpoints = co_await lookUp(pair.relaying, plan_.relay->host);
    auto connection = std::make_unique<WebSocket>(StreamSocket::Socket(io_.context().get_executor()), true);
    pair.relaying.connection = connection.get();
    Timer limit(io_);
    closeAt(limit, *connection, std::chrono::steady_clock::now() + timeouts().relay);
    const RelayPart part{plan_.generation, pair.place.rank, pair.lane};
    co_await joinRelay(*connection, endpoints, *plan_.relay, part);
    joining.reset();
    co_await awaitPeerAtRelay(*connection, part);
    if (!pair.connected) keep(pair, Way::Relayed, std::move(connection));
}

// Connections that others have opened.

std::optional<Secret32> Rendezvous::keyOf(const PeerHello& hello) const {
    if (over_ || hello.to != plan_.rank || hello.generation != plan_.generation) return std::nullopt;
    for (const auto& pair : pairs_)
        if (pair->place.rank == hello.from && pair->lane == hello.lane) return pair->key;
    return std::nullopt;
}

Rendezvous::Pair* Rendezvous::find(Rank peer, Lane lane) {
    for (const auto& pair : pairs_)
        if (pair->place.rank == peer && pair->lane == lane) return pair.get();
    return nullptr;
}

bool Rendezvous::reserve(const PeerHello& hello) {
    Pair* const pair = find(hello.from, hello.lane);
    if (!pair || pair->connected || over_) return false;
    // If the other rank decides, it may open several connections and choose one of them later.
    if (!pair->place.dial) return true;
    return !std::exchange(pair->reserved, true);
}

void Rendezvous::connected(const PeerHello& hello, std::unique_ptr<WebSocket> connection) {
    if (Pair* const pair = find(hello.from, hello.lane); pair && !pair->connected)
        keep(*pair, Way::Accepted, std::move(connection));
}

void Rendezvous::lost(const PeerHello& hello) {
    if (Pair* const pair = find(hello.from, hello.lane); pair && pair->place.dial) pair->reserved = false;
}

// Results.

void Rendezvous::keep(Pair& pair, Way way, std::unique_ptr<WebSocket> connection) {
    if (over_) return;
    pair.connected = true;
    const auto cancelUnlessKept = [&](Attempts& attempts) {
        if (attempts.connection == connection.get()) attempts.connection = nullptr;
        attempts.cancel();
    };
    std::ranges::for_each(pair.dialling, cancelUnlessKept);
    cancelUnlessKept(pair.relaying);
    boost::system::error_code unknown;
    const auto end = connection->socket.socket().remote_endpoint(unknown);
    const bool sameComputer = way != Way::Relayed && connection->socket.withinComputer();
    const int socket = connection->socket.socket().native_handle();
    connection->socket.detach();
    Connected made{
        pair.place.rank,       pair.lane,
        way != Way::Accepted,  way == Way::Relayed,
        sameComputer,          unknown ? "" : end.address().to_string() + ':' + std::to_string(end.port()),
        std::move(connection), socket};
    const std::lock_guard lock(mutex_);
    if (takeLater_)
        takeLater_(std::move(made));
    else
        connected_.push_back(std::move(made));
    if (!plan_.deferred.contains(pair.place.rank)) --missing_;
    missingWords_ = missingRanks();
    changed_.notify_all();
}

void Rendezvous::passOnLater(std::function<void(Connected)> take) {
    const std::lock_guard lock(mutex_);
    for (Connected& one : std::exchange(connected_, {})) take(std::move(one));
    takeLater_ = std::move(take);
}

std::string Rendezvous::missingRanks() const {
    std::string all;
    for (const auto& pair : pairs_) {
        if (pair->connected || !pair->begun) continue;
        std::string one = nameOf(pair->place);
        if (!pair->dialling.empty() && !pair->dialling.front().problem.empty())
            one += ": " + pair->dialling.front().problem;
        if (!pair->relaying.problem.empty()) one += "; via the relay: " + pair->relaying.problem;
        if (all.find(one) != std::string::npos) continue;  // already named for the other lane
        all += (all.empty() ? "" : ", ") + one;
        if (all.size() > 400) return all + " …";
    }
    return all;
}

std::vector<Rendezvous::Connected> Rendezvous::await() {
    std::unique_lock lock(mutex_);
    for (std::int64_t seen = plan_.progress(); missing_ > 0 && !plan_.stop.stop_requested();) {
        const Time now = std::chrono::steady_clock::now();
        if (const std::int64_t progress = plan_.progress(); std::exchange(seen, progress) != progress) {
            progressAt_ = now;
            deadline_ = now + plan_.deadline;
        }
        if (now >= deadline_.load()) break;
        changed_.wait_until(lock, plan_.stop, std::min(deadline_.load(), now + kPause),
                            [&] { return missing_ == 0; });
    }
    if (missing_ == 0) return std::exchange(connected_, {});
    if (plan_.stop.stop_requested())
        throw CommError(CommError::Kind::Cancelled, "cancelled while the ranks were being connected");
    lock.unlock();
    throw CommError(CommError::Kind::Deadline, whyUnconnected());
}

}  // namespace rondo::net
