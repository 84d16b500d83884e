#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <string_view>

#include "net/websocket/http_route.h"

namespace rondo::net {

struct WebSocket;

// How HTTP becomes a WebSocket (RFC 6455, 4), for hosts and between ranks. These functions throw
// HandshakeFailed, and boost::system::system_error when the socket fails.

inline constexpr std::string_view kEndpoint = "/rondo/1";                 ///< of a host
inline constexpr std::string_view kBrowserEndpoint = "/rondo/1/browser";  ///< for the host's own page
inline constexpr std::string_view kSubprotocol = "rondo.1";

/// The side that has dialled. `host`: the value of HTTP's field Host (see hostField).
boost::asio::awaitable<void> upgrade(WebSocket& connection, std::string host, std::string_view target);

/// What to do with frames that follow the request before it was answered.
enum class EarlyFrames { Kept, Refused };
/// The side that was dialled. Another request is answered by 400, 404 or 426 before HandshakeFailed is
/// thrown.
boost::asio::awaitable<void> awaitUpgrade(WebSocket& connection, std::string_view target,
                                          EarlyFrames early = EarlyFrames::Kept);

/// The same, but `router` decides what the request gets. False: it got an HTTP response instead of a
/// WebSocket.
boost::asio::awaitable<bool> awaitRequest(WebSocket& connection, const HttpRouter& router, EarlyFrames early);

/// The value by which a server proves that it has read the client's key.
std::string acceptFor(std::string_view key);

}  // namespace rondo::net
