#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "net/rendezvous/peer_handshake.h"
#include "net/security/authentication.h"
#include "net/wire/control_message.h"
#include "net/wire/frame.h"

namespace rondo::net::test {

/// A WebSocket client that can break the protocol's rules. Blocking; a read gives up after a minute.
class RawSocket {
  public:
    explicit RawSocket(std::uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
        const timeval patience{60, 0};
        setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
        const int one = 1;
        setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(port);
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        connected_ = ::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    }
    RawSocket(RawSocket&& other) noexcept
        : socket_(std::exchange(other.socket_, -1)),
          connected_(other.connected_),
          rest_(std::move(other.rest_)) {}
    ~RawSocket() {
        if (socket_ >= 0) ::close(socket_);
    }

    bool connected() const { return connected_; }
    /// False: the other side has hung up.
    bool send(std::string_view bytes) {
        while (!bytes.empty()) {
            const auto sent = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
            if (sent <= 0) return false;
            bytes.remove_prefix(static_cast<std::size_t>(sent));
        }
        return true;
    }
    /// Whether something has come, or the end, without waiting for it.
    bool somethingThere() {
        char byte = 0;
        return !rest_.empty() || ::recv(socket_, &byte, 1, MSG_PEEK | MSG_DONTWAIT) >= 0;
    }
    /// All bytes until the other side closes; none if it stays open for a minute.
    std::optional<std::string> readToEnd() {
        while (more()) {
        }
        if (!ended_) return std::nullopt;
        return std::exchange(rest_, {});
    }

    static std::string request(std::string_view path = "/rondo/1", std::string_view subprotocol = "rondo.1") {
        return "GET " + std::string(path) +
               " HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
               "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n" +
               (subprotocol.empty() ? std::string()
                                    : "Sec-WebSocket-Protocol: " + std::string(subprotocol) + "\r\n") +
               "\r\n";
    }
    /// The head of the answer, up to the empty line.
    std::string readHead() {
        for (std::size_t end; (end = rest_.find("\r\n\r\n")) == std::string::npos;)
            if (!more()) return rest_;
        const std::size_t end = rest_.find("\r\n\r\n") + 4;
        std::string head = rest_.substr(0, end);
        rest_.erase(0, end);
        return head;
    }
    std::string upgrade(std::string_view path = "/rondo/1", std::string_view subprotocol = "rondo.1") {
        send(request(path, subprotocol));
        return readHead();
    }

    enum Op : unsigned char { More = 0, Text = 1, Binary = 2, Close = 8, Ping = 9, Pong = 10 };
    /// A frame's first bytes, as a client sends them.
    static std::string head(Op op, std::uint64_t length, bool masked = true, bool last = true) {
        std::string bytes(1, static_cast<char>((last ? 0x80 : 0) | op));
        const auto mask = static_cast<unsigned char>(masked ? 0x80 : 0);
        if (length < 126) {
            bytes += static_cast<char>(mask | length);
        } else if (length < 65536) {
            bytes += static_cast<char>(mask | 126);
            for (const int shift : {8, 0}) bytes += static_cast<char>(length >> shift);
        } else {
            bytes += static_cast<char>(mask | 127);
            for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(length >> shift);
        }
        if (masked) bytes += std::string(4, '\0');  // a mask of zeros changes nothing
        return bytes;
    }
    static std::string frame(Op op, std::string_view payload, bool masked = true) {
        return head(op, payload.size(), masked) + std::string(payload);
    }

    struct Frame {
        Op op = More;
        std::string payload;
        /// The code of a close frame.
        int code() const {
            return payload.size() < 2
                       ? 0
                       : static_cast<unsigned char>(payload[0]) << 8 | static_cast<unsigned char>(payload[1]);
        }
        std::string reason() const { return payload.size() < 2 ? "" : payload.substr(2); }
    };
    /// None: the other side has hung up.
    std::optional<Frame> read() {
        const auto need = [&](std::size_t bytes) {
            while (rest_.size() < bytes)
                if (!more()) return false;
            return true;
        };
        if (!need(2)) return std::nullopt;
        Frame frame;
        frame.op = static_cast<Op>(rest_[0] & 0x0f);
        std::uint64_t length = static_cast<unsigned char>(rest_[1]) & 0x7f;
        std::size_t at = 2;
        if (length >= 126) {
            const std::size_t wide = length == 126 ? 2 : 8;
            if (!need(2 + wide)) return std::nullopt;
            length = 0;
            for (; at < 2 + wide; ++at) length = length << 8 | static_cast<unsigned char>(rest_[at]);
        }
        std::string mask;
        if (rest_[1] & 0x80) {
            if (!need(at + 4)) return std::nullopt;
            mask = rest_.substr(at, 4);
            at += 4;
        }
        if (!need(at + length)) return std::nullopt;
        frame.payload = rest_.substr(at, length);
        for (std::size_t i = 0; i < frame.payload.size() && !mask.empty(); ++i)
            frame.payload[i] ^= mask[i % 4];
        rest_.erase(0, at + length);
        return frame;
    }
    /// The next one of that kind; pings and the like in between are skipped.
    std::optional<Frame> readUntil(Op op) {
        while (auto frame = read())
            if (frame->op == op) return frame;
        return std::nullopt;
    }

  private:
    bool more() {
        char bytes[65536];
        const auto got = ::recv(socket_, bytes, sizeof bytes, 0);
        if (got < 0 && errno == EINTR) return true;
        if (got > 0) rest_.append(bytes, static_cast<std::size_t>(got));
        if (got == 0 || (got < 0 && errno == ECONNRESET)) ended_ = true;
        return got > 0;
    }

    int socket_;
    bool connected_ = false, ended_ = false;
    std::string rest_;
};

// Joining over a raw socket.

inline Challenge challengeOf(RawSocket& socket) {
    const auto frame = socket.readUntil(RawSocket::Text);
    const auto message = readControlMessage(frame ? frame->payload : "");
    return message && std::holds_alternative<Challenge>(*message) ? std::get<Challenge>(*message)
                                                                  : Challenge{};
}

inline Hello helloTo(const Challenge& challenge, Role role, std::string_view code = "K7MQ2X") {
    Hello hello;
    hello.role = role;
    hello.name = "raw";
    hello.nonce = randomSecret();
    const Secret32 key = keyOfCode(code, challenge.salt, challenge.iterations);
    hello.proof = proofOfClient(key, {challenge.nonce, hello.nonce, nameOf(role), {}});
    return hello;
}

/// Joins as the protocol says.
inline bool join(RawSocket& socket, Role role) {
    socket.upgrade();
    socket.send(RawSocket::frame(RawSocket::Text, toText(helloTo(challengeOf(socket), role))));
    const auto frame = socket.readUntil(RawSocket::Text);
    return frame && frame->payload.find("\"welcome\"") != std::string::npos;
}

/// Connects to a rank and joins as another one, as the protocol says under "Peers".
inline RawSocket joinAsPeer(std::uint16_t port, const PeerHello& hello, const std::string& key) {
    RawSocket socket(port);
    const auto next = [&](std::size_t size) {
        const auto frame = socket.readUntil(RawSocket::Binary);
        if (!frame || frame->payload.size() != size)
            throw std::runtime_error("another message than expected");
        return frame->payload;
    };
    socket.upgrade(kPeerTarget);
    const std::string challenge = next(kChallengeBytes);
    const auto encoded = encode(hello);
    const std::string greeting(encoded.begin(), encoded.end());
    Secret32 theirs{};
    std::copy(challenge.begin() + 8, challenge.end(), theirs.begin());
    const Secret32 own = randomSecret();
    const Secret32 proof = proofOfClient(keyFrom(key), {theirs, own, "peer " + greeting, {}});
    socket.send(RawSocket::frame(RawSocket::Binary, greeting + std::string(own.begin(), own.end()) +
                                                        std::string(proof.begin(), proof.end())));
    next(sizeof(Secret32));
    socket.send(RawSocket::frame(RawSocket::Binary, "\x01"));
    return socket;
}

/// A message of rank `from` as it should be: 100 bytes under tag 1.
inline std::string dataMessage(FrameHeader header, std::size_t body = 100) {
    const auto bytes = encode(header);
    return std::string(reinterpret_cast<const char*>(bytes.data()), bytes.size()) + std::string(body, 'x');
}

/// 20 21 22 …: secrets of test vectors.
inline Secret32 counting(unsigned char first) {
    Secret32 bytes{};
    std::iota(bytes.begin(), bytes.end(), first);
    return bytes;
}

}  // namespace rondo::net::test
