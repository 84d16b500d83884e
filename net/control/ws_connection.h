#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/control/connection.h"
#include "net/websocket/http_route.h"
#include "net/websocket/tls.h"
#include "net/websocket/websocket.h"

namespace rondo::net {

/// A message while it is being received. Takes memory for what has arrived, not for what the peer announces.
class IncomingMessage {
  public:
    std::span<std::byte> room();
    void add(std::size_t bytes) { size_ += bytes; }
    std::span<const std::byte> bytes() const { return {bytes_.get(), size_}; }
    std::string_view text() const { return {reinterpret_cast<const char*>(bytes_.get()), size_}; }
    void clear();

  private:
    std::unique_ptr<std::byte[]> bytes_;  // not cleared first
    std::size_t size_ = 0, capacity_ = 0;
};

/// The implementation of Connection. Reads and writes frames whenever the socket can, on the io thread.
class WsConnection final : public Connection, public std::enable_shared_from_this<WsConnection> {
  public:
    WsConnection(IoThread& io, StreamSocket::Socket socket, bool dialled);

    /// The side that was dialled: begins the handshakes once the caller has returned. With `tls`, a client
    /// may use TLS or not, which fingerprint() then tells.
    void accept(TlsContext tls, HttpRouter router);
    void dial(const DialOptions& options);

    Sent send(Outgoing message) override;
    void setHandlers(Handlers handlers) override;
    void setLimits(Limits limits) override;
    void setDeadline(Duration after, CloseCode code, std::string why) override;
    void clearDeadline() override { deadline_.cancel(); }
    void keepAlive(Duration interval, Duration silence) override;
    void pause() override { paused_ = true; }
    void resume() override;
    void close(CloseCode code, std::string why) override;
    void abort(std::string why) override;
    bool isClosed() const override { return over_; }

    std::span<const std::uint8_t> fingerprint() const override;
    const std::string& remoteAddress() const override { return remote_; }
    const std::string& localAddress() const override { return local_; }
    std::string_view endpoint() const override { return ws_.endpoint; }
    std::size_t waitingBytes() const override { return outbox_.bytes(); }
    std::int64_t binaryBytes() const override { return binaryBytes_; }

  private:
    using Clock = std::chrono::steady_clock;

    // Opening.
    asio::awaitable<void> openAsServer(TlsContext tls, HttpRouter router);
    asio::awaitable<void> openAsClient(DialOptions options);
    void noteAddresses();
    void opened();

    // Receiving.
    void readOn();
    void waitToRead();
    void deliver();
    void readFailed();
    void closedByPeer();

    // Sending.
    void pump();
    bool beginFrame();
    void finishFrame();
    void writeFailed();

    // Heartbeat.
    void startTick();
    void ticked();

    // Closing.
    void broken(const boost::system::error_code& error);
    void finish(Closed closed);
    void sendCloseFrame();
    void tellOwner(Closed closed);
    void closeSocket();

    template <class Handler, class... Args>
    void call(Handler which, Args&&... args);

    IoThread& io_;
    WebSocket ws_;
    Timer deadline_, tick_;
    std::unique_ptr<AddressLookup> lookup_;  ///< while the host's name is looked up
    std::shared_ptr<const Handlers> handlers_ = std::make_shared<const Handlers>();
    std::string remote_, local_;

    IncomingMessage incoming_;
    bool reading_ = false;      ///< readOn is on the call stack
    bool waitsToRead_ = false;  ///< until the socket has something
    bool paused_ = false;

    Outbox outbox_;
    std::optional<Outgoing> outgoing_;  ///< being sent
    std::size_t sent_ = 0, part_ = 0;   ///< bytes of it sent; bytes of it in the present frame
    enum class Frame { None, Message, Control, Close } frame_ = Frame::None;  ///< being written
    std::optional<std::vector<std::byte>> pong_;                              ///< to be sent
    std::vector<std::byte> controlPayload_, closeFrame_;
    bool pingDue_ = false, waitsToWrite_ = false, writeFailed_ = false;
    bool drained_ = true;  ///< the handler of that name was called after the last message

    Duration interval_{}, silence_{}, silentFor_{};
    Clock::time_point lastTick_{}, lastSent_{};
    std::uint64_t received_ = 0;
    std::int64_t binaryBytes_ = 0;

    bool open_ = false;     ///< the handshakes are over
    bool over_ = false;     ///< the owner has been told that it is closed
    bool closing_ = false;  ///< a close frame is to be sent
    bool peerHasClosed_ = false;
    bool closeSent_ = false, dropping_ = false;
    bool socketClosed_ = false;
};

}  // namespace rondo::net
