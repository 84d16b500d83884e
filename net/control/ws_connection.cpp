#include "net/control/ws_connection.h"

#include <openssl/err.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <utility>

#include "engine/base/plain_words.h"
#include "net/websocket/upgrade.h"

namespace rondo::net {

using boost::system::error_code;

namespace {

/// How long the peer has to receive what waits and to end the connection.
constexpr Connection::Duration kPatience = std::chrono::seconds(2);
/// Before a valid proof a connection may take 64 KiB at the host (net/PROTOCOL.md).
constexpr std::size_t kReadAhead = std::size_t{16} * 1024;
/// A long message is sent in frames of this size, so that pings and pongs can go between them.
constexpr std::size_t kFrameBytes = std::size_t{256} * 1024;
/// Bytes that are read or written before other connections of the thread get their turn. Each message counts
/// for at least kMessageCost.
constexpr std::size_t kTurnBytes = std::size_t{1024} * 1024, kMessageCost = std::size_t{16} * 1024;
constexpr std::string_view kNoTls =
    "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
constexpr std::size_t kMostDropped = std::size_t{16} * 1024 * 1024;

std::string errorWords(const error_code& error) {
    if (error == asio::error::eof || error == asio::error::connection_reset ||
        error == asio::error::broken_pipe)
        return "connection lost";
    if (error == asio::error::connection_refused) return "connection refused";
    if (error == asio::error::host_unreachable || error == asio::error::network_unreachable)
        return "no route to host";
    if (error == asio::error::timed_out) return "connection timed out";
    if (error == asio::error::host_not_found || error == asio::error::host_not_found_try_again)
        return "unknown host name";
    if (error.category() == asio::error::get_ssl_category()) return "TLS error: " + error.message();
    return error.message();
}

/// True if the answer to a TLS handshake was not TLS.
bool meansPlainText(const error_code& error) {
    const int reason = ERR_GET_REASON(static_cast<unsigned long>(error.value()));
    return error.category() == asio::error::get_ssl_category() &&
           (reason == SSL_R_WRONG_VERSION_NUMBER || reason == SSL_R_PACKET_LENGTH_TOO_LONG);
}

/// An IPv4 peer of a socket for both versions has an address like ::ffff:10.0.0.7.
std::string addressText(const asio::ip::address& address) {
    if (address.is_v6() && address.to_v6().is_v4_mapped())
        return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).to_string();
    return address.to_string();
}

}  // namespace

std::span<std::byte> IncomingMessage::room() {
    constexpr std::size_t kFirst = 4096, kMostAtOnce = std::size_t{1024} * 1024;
    if (size_ == capacity_) {
        const std::size_t capacity = capacity_ == 0 ? kFirst : 2 * capacity_;
        auto bytes = std::make_unique_for_overwrite<std::byte[]>(capacity);
        std::copy_n(bytes_.get(), size_, bytes.get());
        bytes_ = std::move(bytes);
        capacity_ = capacity;
    }
    return {bytes_.get() + size_, std::min(capacity_ - size_, kMostAtOnce)};
}

void IncomingMessage::clear() {
    constexpr std::size_t kMostKept = std::size_t{1024} * 1024;
    size_ = 0;
    if (capacity_ <= kMostKept) return;
    bytes_.reset();
    capacity_ = 0;
}

WsConnection::WsConnection(IoThread& io, StreamSocket::Socket socket, bool dialled)
    : io_(io),
      ws_(std::move(socket), dialled, kReadAhead),
      deadline_(io),
      tick_(io),
      outbox_(Limits{}.outbox) {
    setLimits({});
}

void WsConnection::setHandlers(Handlers handlers) {
    handlers_ = std::make_shared<const Handlers>(std::move(handlers));
}

/// The handlers are kept until the call is over: they may be replaced in it.
template <class Handler, class... Args>
void WsConnection::call(Handler which, Args&&... args) {
    const auto handlers = handlers_;
    if ((*handlers).*which) ((*handlers).*which)(std::forward<Args>(args)...);
}

void WsConnection::setLimits(Limits limits) {
    ws_.reader.setLimits({limits.text, limits.binary});
    outbox_.setLimit(limits.outbox);
}

// Opening.

void WsConnection::accept(TlsContext tls, HttpRouter router) {
    noteAddresses();
    spawn(io_.context(), [self = shared_from_this(), tls = std::move(tls), router = std::move(router)] {
        return self->openAsServer(tls, router);
    });
}

void WsConnection::dial(const DialOptions& options) {
    setDeadline(options.within, CloseCode::TooSlow, "no response from " + textOf(options.url));
    spawn(io_.context(), [self = shared_from_this(), options] { return self->openAsClient(options); });
}

asio::awaitable<void> WsConnection::openAsServer(TlsContext tls, HttpRouter router) {
    try {
        const bool wantsTls = co_await beginsWithTls(ws_.socket);
        if (wantsTls && !tls) {
            // The client takes this response for a wrong TLS version, and so can say what is wrong.
            ws_.writer.beginUnframed(std::as_bytes(std::span(kNoTls)));
            co_await ws_.written();
            ws_.ahead.read();  // unread bytes would reset the connection
            throw HandshakeFailed("uses TLS, but this class is not encrypted; it needs --plain");
        }
        if (wantsTls) co_await encrypt(ws_.socket, *tls, TlsSession::Side::Server);
        const bool upgraded = co_await awaitRequest(ws_, router, EarlyFrames::Refused);
        if (!upgraded) {
            finish({.why = "served over HTTP", .served = true});
            co_return;
        }
    } catch (const boost::system::system_error& error) {
        broken(error.code());
        co_return;
    } catch (const std::exception& error) {
        finish({CloseCode::BadFrame, error.what(), false, false});
        co_return;
    }
    opened();
}

asio::awaitable<void> WsConnection::openAsClient(DialOptions options) {
    if (over_) co_return;
    try {
        lookup_ = std::make_unique<AddressLookup>(io_.context(), options.url.host, options.url.port);
        const auto endpoints = co_await lookup_->endpoints();
        if (over_) co_return;
        co_await ws_.socket.connect(endpoints);
        noteAddresses();
        if (options.url.secure) {
            const TlsContext tls = clientContext();
            co_await encrypt(ws_.socket, *tls, TlsSession::Side::Client, options.url.host);
            if (!options.certificate.fits(ws_.socket.tls()->fingerprint())) {
                finish({CloseCode::WrongProof, "the host's certificate doesn't match the code or fingerprint",
                        false, false});
                co_return;
            }
        }
        const std::string host = hostField(options.url);
        co_await upgrade(ws_, host, kEndpoint);
    } catch (const boost::system::system_error& error) {
        if (meansPlainText(error.code()))
            finish({CloseCode::Version,
                    "the server at that address does not encrypt. If it is a class with --plain, join with "
                    "--plain too",
                    false, false});
        else
            broken(error.code());
        co_return;
    } catch (const HandshakeFailed&) {
        finish({CloseCode::Version, "the server at that address is not a Rondo host", false, false});
        co_return;
    } catch (const std::exception& error) {
        finish({CloseCode::GoingAway, error.what(), false, false});
        co_return;
    }
    deadline_.cancel();
    opened();
}

void WsConnection::noteAddresses() {
    error_code error;
    const auto remote = ws_.socket.socket().remote_endpoint(error);
    if (!error) remote_ = addressText(remote.address());
    const auto local = ws_.socket.socket().local_endpoint(error);
    if (!error) local_ = addressText(local.address());
}

std::span<const std::uint8_t> WsConnection::fingerprint() const {
    const TlsSession* const tls = ws_.socket.tls();
    return tls ? std::span<const std::uint8_t>(tls->fingerprint()) : std::span<const std::uint8_t>();
}

void WsConnection::opened() {
    if (over_) return closeSocket();
    open_ = true;
    call(&Handlers::opened);
    readOn();
    pump();
}

// Receiving.

void WsConnection::readOn() {
    using End = FrameReader::Progress::End;
    if (!open_ || socketClosed_ || std::exchange(reading_, true)) return;
    End end = End::OfMessage;
    for (std::size_t cost = 0; !over_ && !paused_ && cost < kTurnBytes;) {
        const auto progress = ws_.reader.read(incoming_.room());
        end = progress.end;
        incoming_.add(progress.bytes);
        cost += progress.bytes;
        if (!ws_.reader.text()) binaryBytes_ += static_cast<std::int64_t>(progress.bytes);
        if (progress.bytes > 0) silentFor_ = {};
        if (auto answer = ws_.reader.takeAnswer()) {
            if (answer->opcode == Opcode::Close)
                closeFrame_ = std::move(answer->payload);
            else
                pong_ = std::move(answer->payload);
            if (end != End::Failed) pump();
        }
        if (end == End::OfSocket || end == End::OfTurn || end == End::Failed) break;
        if (end == End::OfRoom) continue;
        cost += kMessageCost;
        deliver();
    }
    reading_ = false;
    if (over_) return sendCloseFrame();
    if (end == End::Failed) return readFailed();
    if (paused_) return;
    if (end != End::OfSocket) return io_.post([self = shared_from_this()] { self->readOn(); });
    if (writeFailed_) return broken(ws_.writer.error());
    if (!ws_.reader.text() && !incoming_.bytes().empty()) call(&Handlers::partial, incoming_.bytes().size());
    waitToRead();
}

void WsConnection::waitToRead() {
    if (std::exchange(waitsToRead_, true)) return;
    ws_.socket.whenItCan(ws_.reader.wants(), [self = shared_from_this()](const error_code&) {
        self->waitsToRead_ = false;
        self->readOn();
    });
}

void WsConnection::deliver() {
    if (!ws_.reader.text())
        call(&Handlers::binary, incoming_.bytes());
    else if (isUtf8(incoming_.text()))
        call(&Handlers::text, incoming_.text());
    else
        close(CloseCode::BadText, "a text message is not valid UTF-8");
    incoming_.clear();
}

void WsConnection::resume() {
    if (std::exchange(paused_, false)) readOn();
}

void WsConnection::readFailed() {
    const FrameReader::Failure& failure = *ws_.reader.failure();
    if (failure.closeCode) return close(static_cast<CloseCode>(*failure.closeCode), failure.why);
    if (failure.error) return broken(failure.error);
    closedByPeer();
}

/// closeFrame_ is the peer's, and is sent back (RFC 6455, 5.5.1).
void WsConnection::closedByPeer() {
    peerHasClosed_ = true;
    CloseCode code{};
    std::string why;
    if (closeFrame_.size() >= 2) {
        code = static_cast<CloseCode>(std::to_integer<int>(closeFrame_[0]) << 8 |
                                      std::to_integer<int>(closeFrame_[1]));
        why =
            plainWords({reinterpret_cast<const char*>(closeFrame_.data()) + 2, closeFrame_.size() - 2}, 200);
    }
    if (why.empty()) why = code == CloseCode::Normal ? "left" : "left without a reason";
    closing_ = true;
    tellOwner({code, std::move(why), true, false});
    sendCloseFrame();
}

// Sending.

Connection::Sent WsConnection::send(Outgoing message) {
    switch (outbox_.put(std::move(message))) {
        case Outbox::Put::Full:
            return Sent::Full;
        case Outbox::Put::Closed:
            return Sent::Closed;
        case Outbox::Put::First:
            io_.post([self = shared_from_this()] { self->pump(); });
            break;
        case Outbox::Put::Queued:
            break;
    }
    return Sent::Yes;
}

void WsConnection::pump() {
    std::size_t cost = 0;
    while (open_ && !socketClosed_ && !waitsToWrite_ && !writeFailed_) {
        if (frame_ == Frame::None && !beginFrame()) {
            if (!std::exchange(drained_, true) && !over_) call(&Handlers::drained);
            return;
        }
        switch (ws_.writer.write()) {
            case FrameWriter::Took::All:
                break;
            case FrameWriter::Took::SocketIsFull:
                waitsToWrite_ = true;
                return ws_.socket.whenItCan(SocketOutcome::Wants::ToWrite,
                                            [self = shared_from_this()](const error_code&) {
                                                self->waitsToWrite_ = false;
                                                self->pump();
                                            });
            case FrameWriter::Took::Failed:
                return writeFailed();
        }
        cost += kMessageCost + part_;
        finishFrame();
        if (cost >= kTurnBytes) return io_.post([self = shared_from_this()] { self->pump(); });
    }
}

/// Answers and pings go first, even between the frames of a long message.
bool WsConnection::beginFrame() {
    if (closeSent_) return false;
    part_ = 0;
    if (pong_ || pingDue_) {
        const Opcode opcode = pong_ ? Opcode::Pong : Opcode::Ping;
        controlPayload_ = std::exchange(pong_, std::nullopt).value_or(std::vector<std::byte>());
        if (opcode == Opcode::Ping) pingDue_ = false;
        ws_.writer.begin(opcode, {}, controlPayload_);
        frame_ = Frame::Control;
        return true;
    }
    if (!outgoing_ && !peerHasClosed_) {
        outgoing_ = outbox_.next();
        sent_ = 0;
    }
    if (outgoing_ && !peerHasClosed_) {
        const auto left = outgoing_->bytes().subspan(sent_);
        part_ = std::min(left.size(), kFrameBytes);
        const Opcode opcode = sent_ > 0           ? Opcode::Continuation
                              : outgoing_->text() ? Opcode::Text
                                                  : Opcode::Binary;
        ws_.writer.begin(opcode, {}, left.first(part_), part_ == left.size());
        frame_ = Frame::Message;
        return true;
    }
    if (!closing_) return false;
    ws_.writer.begin(Opcode::Close, {}, closeFrame_);
    frame_ = Frame::Close;
    return true;
}

void WsConnection::finishFrame() {
    lastSent_ = Clock::now();
    const Frame frame = std::exchange(frame_, Frame::None);
    if (frame == Frame::Close) {
        closeSent_ = true;
        ws_.socket.endSending();
    }
    if (frame != Frame::Message) return;
    sent_ += part_;
    if (!outgoing_->text()) binaryBytes_ += static_cast<std::int64_t>(part_);
    if (sent_ < outgoing_->bytes().size()) return;
    outgoing_.reset();
    outbox_.sent();
    drained_ = false;
}

/// What has arrived may tell why the peer has hung up, so it is read first.
void WsConnection::writeFailed() {
    writeFailed_ = true;
    if (reading_) return;
    if (paused_ || over_) return broken(ws_.writer.error());
    readOn();
}

// Heartbeat.

void WsConnection::keepAlive(Duration interval, Duration silence) {
    interval_ = interval;
    silence_ = silence;
    silentFor_ = {};
    lastTick_ = lastSent_ = Clock::now();
    startTick();
}

void WsConnection::startTick() {
    constexpr Duration kAtLeast = std::chrono::milliseconds(1);
    tick_.start(std::max(kAtLeast, std::min(interval_, silence_ / 4)),
                [self = shared_from_this()] { self->ticked(); });
}

void WsConnection::ticked() {
    if (over_) return;
    const auto now = Clock::now();
    // Also pings, pongs and parts of messages show that the peer is there.
    const auto received = ws_.socket.receivedBytes();
    if (received && std::exchange(received_, *received) != *received) silentFor_ = {};
    // A tick that comes late shows that this process was held up, not that the peer was silent.
    const Duration planned = std::min(interval_, silence_ / 4);
    if (!paused_) silentFor_ += std::min(now - lastTick_, 2 * planned);
    lastTick_ = now;
    if (silentFor_ >= silence_) {
        const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(silence_).count();
        const std::string duration =
            ms % 1000 == 0 ? std::to_string(ms / 1000) + " s" : std::to_string(ms) + " ms";
        const std::string why = "nothing received for " + duration;
        const auto handlers = handlers_;
        if (!handlers->silent || !handlers->silent(why))
            return finish({CloseCode::TooSlow, why, false, true});
        silentFor_ = {};
    }
    if (silentFor_ >= interval_ || now - lastSent_ >= interval_) {
        pingDue_ = true;
        pump();
    }
    if (!over_) startTick();
}

void WsConnection::setDeadline(Duration after, CloseCode code, std::string why) {
    deadline_.start(after, [self = shared_from_this(), code, why = std::move(why)] {
        if (self->open_)
            self->close(code, why);
        else
            self->finish({code, why, false, false});
    });
}

// Closing.

void WsConnection::close(CloseCode code, std::string why) {
    if (over_) return;
    // A peer whose close is passed on may have given no code.
    closeFrame_ = code == CloseCode{} ? std::vector<std::byte>() : closePayload(code, why);
    closing_ = true;
    tellOwner({code, std::move(why), false, false});
    sendCloseFrame();
}

void WsConnection::abort(std::string why) {
    finish({CloseCode::GoingAway, std::move(why), false, true});
}

void WsConnection::broken(const error_code& error) {
    finish({CloseCode::GoingAway, errorWords(error), false, true});
}

void WsConnection::finish(Closed closed) {
    tellOwner(std::move(closed));
    closeSocket();
}

/// Sends what waits, then the close frame. The socket is closed when the peer has ended too, or after
/// kPatience.
void WsConnection::sendCloseFrame() {
    if (!open_) return closeSocket();
    if (socketClosed_ || reading_ || std::exchange(dropping_, true)) return;
    deadline_.start(kPatience, [self = shared_from_this()] { self->closeSocket(); });
    pump();
    if (!socketClosed_) ws_.dropUntilEnd(kMostDropped, [self = shared_from_this()] { self->closeSocket(); });
}

/// Once. The handlers are called, and released, after the present call has returned: their owner may be
/// calling. They hold that owner, which holds this connection, so releasing them breaks the reference cycle.
void WsConnection::tellOwner(Closed closed) {
    if (std::exchange(over_, true)) return;
    outbox_.close();
    tick_.cancel();
    io_.post([handlers = std::exchange(handlers_, std::make_shared<const Handlers>()),
              closed = std::move(closed)] {
        if (handlers->closed) handlers->closed(closed);
    });
}

void WsConnection::closeSocket() {
    if (std::exchange(socketClosed_, true)) return;
    deadline_.cancel();
    tick_.cancel();
    if (outgoing_) {
        outgoing_.reset();
        outbox_.sent();
    }
    outbox_.discard();
    if (lookup_) lookup_->cancel();
    ws_.socket.close();
}

std::shared_ptr<Connection> dial(IoThread& io, const DialOptions& options, Connection::Handlers handlers,
                                 Connection::Limits limits) {
    const auto connection =
        std::make_shared<WsConnection>(io, StreamSocket::Socket(io.context().get_executor()), true);
    connection->setHandlers(std::move(handlers));
    connection->setLimits(limits);
    connection->dial(options);
    return connection;
}

}  // namespace rondo::net
