#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "engine/base/ids.h"
#include "engine/base/result.h"
#include "engine/events/event.h"
#include "net/membership/host_place.h"
#include "net/security/authentication.h"
#include "net/websocket/tls.h"
#include "net/websocket/url.h"
#include "net/websocket/websocket.h"
#include "net/wire/control_message.h"

namespace rondo::net {

// How a data connection between two ranks begins (net/PROTOCOL.md, "Peers"): the WebSocket upgrade, over TLS
// in an encrypted room, then the binary messages challenge, hello, welcome and use, each of fixed size. Both
// sides prove that they know the key of this pair and world, and that they see the same certificate. The
// coroutines throw boost::system::system_error and HandshakeFailed.

inline constexpr const char* kPeerTarget = "/rondo/1/peer";

/// Which connection the dialling rank wants.
struct PeerHello {
    std::uint32_t generation = 0;
    Rank from, to;
    Lane lane = Lane::Compute;
    bool operator==(const PeerHello&) const = default;
};
inline constexpr std::size_t kHelloBytes = 16, kChallengeBytes = 40;
std::array<unsigned char, kHelloBytes> encode(const PeerHello& hello);
Result<PeerHello> decodePeerHello(std::span<const unsigned char> bytes);

// The side that has dialled.

/// Everything up to the welcome: the other side has proved itself and waits for `use`.
asio::awaitable<void> greetPeer(WebSocket& connection, const Url& place, const PeerHello& hello,
                                const Secret32& key);
/// Tells the other side that this connection is the one to be used.
asio::awaitable<void> sendUse(WebSocket& connection);

// The side that was dialled. Only the hello tells which key belongs to the connection.

struct ReceivedHello {
    PeerHello hello;
    Secret32 ownNonce{}, theirNonce{}, proof{};
    std::vector<unsigned char> fingerprint;  ///< of this side's certificate; empty if not encrypted
};
asio::awaitable<ReceivedHello> receiveHello(WebSocket& connection);
bool provesKey(const ReceivedHello& received, const Secret32& key);
asio::awaitable<void> sendWelcome(WebSocket& connection, const ReceivedHello& received, const Secret32& key);
asio::awaitable<void> receiveUse(WebSocket& connection);

/// Takes 32 bytes; fewer are filled up with zeros.
Secret32 keyFrom(const std::string& bytes);

/// Opens this rank's half of a relay: connects with the host at one of `endpoints`, and joins with role
/// `relay`.
asio::awaitable<void> joinRelay(WebSocket& connection, const std::vector<tcp::endpoint>& endpoints,
                                const RelayAccess& access, const RelayPart& part);
/// Waits until the other rank has come. Afterwards the connection is like one to that rank itself.
asio::awaitable<void> awaitPeerAtRelay(WebSocket& connection, const RelayPart& part);

}  // namespace rondo::net
