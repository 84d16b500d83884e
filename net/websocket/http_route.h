#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace rondo::net {

/// The parts of an HTTP request that decide what it gets. All of them are untrusted.
struct HttpRequest {
    std::string method, target;
    std::string host;                   ///< empty unless there is exactly one Host header
    std::optional<std::string> origin;  ///< browsers send it with every WebSocket; empty if it is repeated
    bool upgrade = false;               ///< asks for a WebSocket
    bool encrypted = false;
};

/// A response after which the connection is closed.
struct HttpResponse {
    std::string_view status;                  ///< "200 OK"
    std::string headers;                      ///< each line ends with CRLF
    std::shared_ptr<const std::string> body;  ///< never null
};

/// A response, or the endpoint (a constant) at which the request must be a valid WebSocket handshake.
using HttpRoute = std::variant<std::string_view, HttpResponse>;
using HttpRouter = std::function<HttpRoute(const HttpRequest&)>;

}  // namespace rondo::net
