#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "net/websocket/frame_reader.h"
#include "net/websocket/frame_writer.h"
#include "net/websocket/socket.h"

namespace rondo::net {

/// The other side isn't what was expected, or doesn't keep to the protocol.
struct HandshakeFailed : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// The payload of a close frame. The reason, for people, is cut to the length that a frame may have.
std::vector<std::byte> closePayload(CloseCode code, std::string_view why);

/// One WebSocket connection: its socket, and what reads and writes frames on it. Thread: its user's.
struct WebSocket {
    /// `dialled`: this side has opened the connection, and so masks what it sends.
    WebSocket(StreamSocket::Socket tcp, bool dialled, std::size_t readAhead = ReadAhead::kMost)
        : socket(std::move(tcp)),
          ahead(socket, readAhead),
          reader(ahead, !dialled),
          writer(socket, dialled) {}

    StreamSocket socket;
    ReadAhead ahead;
    FrameReader reader;
    FrameWriter writer;
    std::string_view endpoint;  ///< the path that it has asked for, on the side that was dialled

    /// The HTTP upgrade is over: from now on the connection carries frames.
    void isUpgraded() { open_ = true; }

    /// Sends a close frame, as far as the socket takes it at once, and nothing after it. Does nothing before
    /// the upgrade, after a close frame, or while a message is being written.
    void sendClose(CloseCode code, std::string_view why = {});
    /// The same, and throws HandshakeFailed(why).
    [[noreturn]] void refuse(CloseCode code, const std::string& why);
    /// Reads and drops what arrives until the other side has ended too, or `most` bytes have come; then calls
    /// `ended`. If bytes were left unread, the kernel would reset the connection, and the other side might
    /// not get the close frame. Nothing is called if the socket is closed before.
    void dropUntilEnd(std::size_t most, std::function<void()> ended);

    // The short messages of handshakes. They throw HandshakeFailed, and boost::system::system_error when the
    // socket fails.

    /// Waits until the writer has written all that it has begun.
    asio::awaitable<void> written();
    asio::awaitable<void> send(Opcode opcode, std::span<const std::byte> message);
    struct Message {
        bool text = false;
        std::string bytes;
    };
    asio::awaitable<Message> receive(std::size_t mostBytes);

  private:
    void closeWith(std::vector<std::byte> payload);
    bool open_ = false;
    std::vector<std::byte> closeFrame_;
};

}  // namespace rondo::net
