#include "net/rendezvous/peer_handshake.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "net/websocket/upgrade.h"

namespace rondo::net {

namespace {

constexpr std::string_view kMagic = "rondo.p1";
constexpr std::size_t kLongest = 128;  ///< of these messages
constexpr unsigned char kUse = 1;

/// Of the certificate that both sides have seen; empty if not encrypted.
std::span<const unsigned char> fingerprintOf(const WebSocket& connection) {
    const TlsSession* const tls = connection.socket.tls();
    return tls ? std::span<const unsigned char>(tls->fingerprint()) : std::span<const unsigned char>();
}

std::string roleOf(const PeerHello& hello) {
    const auto bytes = encode(hello);
    return "peer " + std::string(bytes.begin(), bytes.end());
}

/// One binary message of exactly `size` bytes.
asio::awaitable<std::vector<unsigned char>> receiveExactly(WebSocket& connection, std::size_t size,
                                                           const char* name) {
    const WebSocket::Message message = co_await connection.receive(kLongest);
    if (message.text || message.bytes.size() != size)
        connection.refuse(message.text ? CloseCode::WrongKind : CloseCode::Unreadable,
                          std::string("expected a ") + name + " of " + std::to_string(size) + " bytes, got " +
                              std::to_string(message.bytes.size()) + (message.text ? " of text" : ""));
    co_return std::vector<unsigned char>(message.bytes.begin(), message.bytes.end());
}

asio::awaitable<void> sendBinary(WebSocket& connection, std::span<const unsigned char> bytes) {
    co_await connection.send(Opcode::Binary, std::as_bytes(bytes));
}

void putNumber(unsigned char* out, std::uint32_t value) {
    for (int i = 0; i < 4; ++i) out[i] = static_cast<unsigned char>(value >> (8 * i));
}
std::uint32_t numberAt(const unsigned char* in) {
    std::uint32_t value = 0;
    for (int i = 0; i < 4; ++i) value |= static_cast<std::uint32_t>(in[i]) << (8 * i);
    return value;
}

}  // namespace

std::array<unsigned char, kHelloBytes> encode(const PeerHello& hello) {
    std::array<unsigned char, kHelloBytes> bytes{};
    putNumber(&bytes[0], hello.generation);
    putNumber(&bytes[4], static_cast<std::uint32_t>(hello.from.value));
    putNumber(&bytes[8], static_cast<std::uint32_t>(hello.to.value));
    putNumber(&bytes[12], static_cast<std::uint32_t>(hello.lane));
    return bytes;
}

Result<PeerHello> decodePeerHello(std::span<const unsigned char> bytes) {
    if (bytes.size() != kHelloBytes)
        return Problem{"hello",
                       std::to_string(bytes.size()) + " bytes, expected " + std::to_string(kHelloBytes)};
    PeerHello hello;
    hello.generation = numberAt(&bytes[0]);
    hello.from.value = static_cast<std::int32_t>(numberAt(&bytes[4]));
    hello.to.value = static_cast<std::int32_t>(numberAt(&bytes[8]));
    const std::uint32_t lane = numberAt(&bytes[12]);
    if (lane > 1) return Problem{"hello.lane", std::to_string(lane) + ", expected 0 or 1"};
    hello.lane = static_cast<Lane>(lane);
    if (hello.from.value < 0) return Problem{"hello.from", std::to_string(hello.from.value)};
    return hello;
}

asio::awaitable<void> greetPeer(WebSocket& connection, const Url& place, const PeerHello& hello,
                                const Secret32& key) {
    const std::string host = hostField(place);
    co_await upgrade(connection, host, kPeerTarget);
    const auto challenge = co_await receiveExactly(connection, kChallengeBytes, "challenge");
    if (std::memcmp(challenge.data(), kMagic.data(), kMagic.size()) != 0)
        connection.refuse(CloseCode::Unreadable, "it uses another protocol");
    Secret32 theirs{};
    std::copy(challenge.begin() + static_cast<std::ptrdiff_t>(kMagic.size()), challenge.end(),
              theirs.begin());
    const Secret32 own = randomSecret();
    const std::string role = roleOf(hello);
    const Handshake handshake{theirs, own, role, fingerprintOf(connection)};
    const Secret32 proof = proofOfClient(key, handshake);
    const auto encoded = encode(hello);
    std::array<unsigned char, kHelloBytes + 2 * sizeof(Secret32)> message{};
    std::copy(encoded.begin(), encoded.end(), message.begin());
    std::copy(own.begin(), own.end(), message.begin() + kHelloBytes);
    std::copy(proof.begin(), proof.end(), message.begin() + kHelloBytes + sizeof(Secret32));
    co_await sendBinary(connection, message);
    const auto answer = co_await receiveExactly(connection, sizeof(Secret32), "welcome");
    if (!same(answer, proofOfHost(key, handshake))) throw HandshakeFailed("it doesn't know the key");
}

asio::awaitable<void> sendUse(WebSocket& connection) {
    const unsigned char use = kUse;
    const std::span<const unsigned char> message(&use, 1);
    co_await sendBinary(connection, message);
}

asio::awaitable<ReceivedHello> receiveHello(WebSocket& connection) {
    co_await awaitUpgrade(connection, kPeerTarget);
    ReceivedHello received;
    const auto fingerprint = fingerprintOf(connection);
    received.fingerprint.assign(fingerprint.begin(), fingerprint.end());
    received.ownNonce = randomSecret();
    std::array<unsigned char, kChallengeBytes> challenge{};
    std::copy(kMagic.begin(), kMagic.end(), challenge.begin());
    std::copy(received.ownNonce.begin(), received.ownNonce.end(), challenge.begin() + kMagic.size());
    co_await sendBinary(connection, challenge);
    const auto message = co_await receiveExactly(connection, kHelloBytes + 2 * sizeof(Secret32), "hello");
    const auto hello = decodePeerHello(std::span(message).first(kHelloBytes));
    if (!hello) connection.refuse(CloseCode::Unreadable, hello.error());
    received.hello = *hello;
    std::copy_n(message.begin() + kHelloBytes, sizeof(Secret32), received.theirNonce.begin());
    std::copy_n(message.begin() + kHelloBytes + sizeof(Secret32), sizeof(Secret32), received.proof.begin());
    co_return received;
}

bool provesKey(const ReceivedHello& received, const Secret32& key) {
    const std::string role = roleOf(received.hello);
    return same(received.proof,
                proofOfClient(key, {received.ownNonce, received.theirNonce, role, received.fingerprint}));
}

asio::awaitable<void> sendWelcome(WebSocket& connection, const ReceivedHello& received, const Secret32& key) {
    const std::string role = roleOf(received.hello);
    const Secret32 proof =
        proofOfHost(key, {received.ownNonce, received.theirNonce, role, received.fingerprint});
    co_await sendBinary(connection, proof);
}

asio::awaitable<void> receiveUse(WebSocket& connection) {
    const auto message = co_await receiveExactly(connection, 1, "use");
    if (message[0] != kUse) connection.refuse(CloseCode::Unreadable, "expected a use message");
}

Secret32 keyFrom(const std::string& bytes) {
    Secret32 key{};
    std::copy_n(bytes.begin(), std::min(bytes.size(), key.size()), key.begin());
    return key;
}

// Relays.

namespace {

/// The next text message, which must be of that type.
template <class Expected>
asio::awaitable<Expected> receiveFromHost(WebSocket& connection) {
    const WebSocket::Message received = co_await connection.receive(kMostTextBytesBefore);
    if (!received.text)
        connection.refuse(CloseCode::WrongKind, "the host sent data before the relay was open");
    const auto message = readControlMessage(received.bytes, kMostTextBytesBefore);
    if (!message)
        connection.refuse(CloseCode::Unreadable, "the host sent an invalid message: " + message.error());
    if (const auto* refused = std::get_if<Refused>(&*message))
        throw HandshakeFailed("the host refused to relay: " + refused->why);
    const auto* expected = std::get_if<Expected>(&*message);
    if (!expected)
        connection.refuse(CloseCode::OutOfTurn,
                          "the host sent an unexpected " + std::string(nameOf(*message)) + " message");
    co_return *expected;
}

asio::awaitable<void> joinAsRelay(WebSocket& connection, const RelayAccess& access, const RelayPart& part) {
    const Challenge challenge = co_await receiveFromHost<Challenge>(connection);
    if (challenge.version != kProtocolVersion || challenge.iterations > kMostIterations)
        connection.refuse(CloseCode::Version, "the host uses another protocol version");
    const Secret32 key = keyOfCode(access.secret, challenge.salt, challenge.iterations);
    const Handshake handshake{challenge.nonce, randomSecret(), nameOf(Role::Relay),
                              fingerprintOf(connection)};
    Hello hello;
    hello.role = Role::Relay;
    hello.nonce = handshake.clientNonce;
    hello.proof = proofOfClient(key, handshake);
    hello.token = access.token;
    hello.relay = part;
    const std::string message = toText(hello);
    co_await connection.send(Opcode::Text, std::as_bytes(std::span(message)));
    const Welcome welcome = co_await receiveFromHost<Welcome>(connection);
    if (!same(welcome.proof, proofOfHost(key, handshake)))
        throw HandshakeFailed("the server at the host's address doesn't know the code");
}

}  // namespace

asio::awaitable<void> joinRelay(WebSocket& connection, const std::vector<tcp::endpoint>& endpoints,
                                const RelayAccess& access, const RelayPart& part) {
    co_await connection.socket.connect(endpoints);
    if (access.host.secure) {
        const TlsContext tls = clientContext();
        co_await encrypt(connection.socket, *tls, TlsSession::Side::Client, access.host.host);
        if (!access.certificate.fits(connection.socket.tls()->fingerprint()))
            throw HandshakeFailed("the server at the host's address has the wrong certificate");
    }
    const std::string host = hostField(access.host);
    co_await upgrade(connection, host, kEndpoint);
    co_await joinAsRelay(connection, access, part);
}

asio::awaitable<void> awaitPeerAtRelay(WebSocket& connection, const RelayPart& part) {
    const Relayed answer = co_await receiveFromHost<Relayed>(connection);
    if (answer != Relayed{part.generation, part.peer, part.lane})
        connection.refuse(CloseCode::OutOfTurn, "the host opened a relay to the wrong rank");
}

}  // namespace rondo::net
