#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "net/control/outbox.h"
#include "net/security/certificate.h"
#include "net/websocket/io_thread.h"
#include "net/websocket/url.h"
#include "net/wire/websocket_frame.h"

namespace rondo::net {

/// The reason with which a worker closes a connection that only tested whether its host is running.
inline constexpr const char* kProbeReason = "probe";

/// A control connection: one WebSocket, accepted or dialled, encrypted or not. Apart from `send` and
/// `waitingBytes` everything is called on the io thread, the handlers too. It stays alive while reads, writes
/// or timers are pending: dropping the last pointer doesn't end it, `close` does.
class Connection {
  public:
    using Duration = std::chrono::steady_clock::duration;

    /// The most memory it may take. The lengths that frames announce are compared with these before any is
    /// taken.
    struct Limits {
        std::size_t text = 4096;                      ///< bytes of one message; 0: none is allowed
        std::size_t binary = 0;                       ///< the same; 0: none is allowed
        std::size_t outbox = std::size_t{64} * 1024;  ///< bytes waiting to be sent
    };
    struct Closed {
        CloseCode code = CloseCode::Normal;
        std::string why;      ///< for people
        bool byPeer = false;  ///< the peer has sent a close frame
        bool broken =
            false;  ///< without a close frame: the socket failed, or nothing was received for too long
        bool served = false;  ///< it was a plain HTTP request, which got its response
    };
    struct Handlers {
        std::function<void()> opened;  ///< the WebSocket handshake is over
        std::function<void(std::string_view)> text;
        std::function<void(std::span<const std::byte>)> binary;  ///< valid during the call
        std::function<void()> drained;                           ///< everything that waited has been sent
        std::function<void(const Closed&)> closed;  ///< once; no other handler is called after it
        /// Called after each period of silence (see keepAlive). Returning true keeps the connection open.
        std::function<bool(const std::string& why)> silent;
        /// Called with the number of bytes received so far while a binary message is incomplete.
        std::function<void(std::size_t)> partial = {};
    };

    virtual ~Connection() = default;

    enum class Sent { Yes, Full, Closed };
    virtual Sent send(Outgoing message) = 0;  ///< any thread

    virtual void setHandlers(Handlers handlers) = 0;
    virtual void setLimits(Limits limits) = 0;
    /// Closes the connection with `code` after that time, unless the deadline is cleared or replaced before.
    virtual void setDeadline(Duration after, CloseCode code, std::string why) = 0;
    virtual void clearDeadline() = 0;
    /// From now on sends a ping when nothing was received or sent for `interval`, and closes the connection
    /// when no byte has come for `silence`. Time in which this process itself was held up doesn't count.
    virtual void keepAlive(Duration interval, Duration silence) = 0;
    /// Reads nothing until `resume`. The peer's messages wait in the kernel, then at the peer.
    virtual void pause() = 0;
    virtual void resume() = 0;

    /// Sends what waits, then a close frame, within two seconds. The `closed` handler is called at once,
    /// after this call has returned.
    virtual void close(CloseCode code, std::string why) = 0;
    /// Closes the socket at once, without a close frame.
    virtual void abort(std::string why) = 0;
    /// True as soon as it has been closed, even before the `closed` handler has run.
    virtual bool isClosed() const = 0;

    /// Of the server's certificate, which both sides have seen; empty if not encrypted.
    virtual std::span<const std::uint8_t> fingerprint() const = 0;
    virtual const std::string& remoteAddress() const = 0;  ///< without the port
    virtual const std::string& localAddress() const = 0;
    virtual std::string_view endpoint() const = 0;  ///< the path of an accepted connection, once it is open

    virtual std::size_t waitingBytes() const = 0;  ///< in the outbox; any thread
    /// Read and written so far, also of incomplete messages. Heartbeats are text, and do not count.
    virtual std::int64_t binaryBytes() const = 0;
};

struct DialOptions {
    Url url;
    ExpectedCertificate certificate;  ///< of a wss host; if it is empty, any is accepted
    std::chrono::steady_clock::duration within = std::chrono::seconds(10);  ///< until `opened`
};

/// Begins to connect, on the io thread. Then `opened` is called, or `closed` with the reason. Nothing is sent
/// to a machine that shows another certificate than the expected one.
std::shared_ptr<Connection> dial(IoThread& io, const DialOptions& options, Connection::Handlers handlers,
                                 Connection::Limits limits);

}  // namespace rondo::net
