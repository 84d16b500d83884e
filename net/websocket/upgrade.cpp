// The only source that uses Boost.Beast, which parses the headers of HTTP messages.
#include "net/websocket/upgrade.h"

#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <array>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <boost/beast/websocket/rfc6455.hpp>
#include <optional>
#include <variant>

#include "engine/base/plain_words.h"
#include "net/websocket/websocket.h"

namespace rondo::net {

namespace beast = boost::beast;
namespace http = beast::http;

namespace {

constexpr std::uint32_t kMostHeadBytes = 8 * 1024;  ///< of request line and headers
constexpr std::string_view kVersion = "13";         ///< of WebSocket

using Request = http::request<http::empty_body>;
using Response = http::response<http::empty_body>;

beast::string_view beastView(std::string_view text) {
    return {text.data(), text.size()};
}
std::string plainly(beast::string_view text, std::size_t mostBytes) {
    return plainWords({text.data(), text.size()}, mostBytes);
}

std::string base64(std::span<const unsigned char> bytes) {
    std::string text(4 * ((bytes.size() + 2) / 3) + 1, '\0');  // OpenSSL adds a zero
    text.resize(static_cast<std::size_t>(EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                                                         bytes.data(), static_cast<int>(bytes.size()))));
    return text;
}

std::string newKey() {
    std::array<unsigned char, 16> nonce{};
    if (RAND_bytes(nonce.data(), static_cast<int>(nonce.size())) != 1)
        throw HandshakeFailed("the system's random number generator failed");
    return base64(nonce);
}

/// Reads up to the empty line. What follows it stays in `ahead`.
template <class Parser>
asio::awaitable<void> readHead(WebSocket& connection, Parser& parser) {
    parser.header_limit(kMostHeadBytes);
    for (;;) {
        const auto here = connection.ahead.bytes();
        boost::system::error_code error;
        if (!here.empty()) connection.ahead.skip(parser.put(asio::buffer(here.data(), here.size()), error));
        if (error == http::error::header_limit)
            throw HandshakeFailed("more than " + std::to_string(kMostHeadBytes) + " bytes of HTTP headers");
        if (error && error != http::error::need_more)
            throw HandshakeFailed("invalid HTTP: " + error.message());
        if (parser.is_header_done()) co_return;
        const SocketOutcome outcome = connection.ahead.read();
        if (outcome.error) throw boost::system::system_error(outcome.error);
        if (outcome.waits()) co_await connection.socket.until(outcome.wants);
    }
}

asio::awaitable<void> writeHead(WebSocket& connection, std::string head) {
    connection.writer.beginUnframed(std::as_bytes(std::span(head)));
    co_await connection.written();
}

HttpRequest summaryOf(const Request& request) {
    const auto copy = [](beast::string_view text) { return std::string(text.data(), text.size()); };
    const auto single = [&](http::field field) {
        return request.count(field) == 1 ? copy(request[field]) : std::string();
    };
    HttpRequest summary;
    summary.method = copy(request.method_string());
    summary.target = copy(request.target());
    summary.host = single(http::field::host);
    if (request.count(http::field::origin) > 0) summary.origin = single(http::field::origin);
    summary.upgrade = beast::websocket::is_upgrade(request);
    return summary;
}

asio::awaitable<void> respond(WebSocket& connection, const HttpResponse& response, bool withBody) {
    std::string head = "HTTP/1.1 " + std::string(response.status) + "\r\nConnection: close\r\n" +
                       response.headers + "Content-Length: " + std::to_string(response.body->size()) +
                       "\r\n\r\n";
    co_await writeHead(connection, std::move(head));
    if (!withBody) co_return;
    connection.writer.beginUnframed(std::as_bytes(std::span(*response.body)));
    co_await connection.written();
}

/// An answer to a request that can't be granted.
struct Refusal {
    std::string status;  ///< code and phrase
    std::string why;     ///< for a log
    std::string head() const {
        std::string text = "HTTP/1.1 " + status + "\r\nConnection: close";
        const bool otherProtocol = status.starts_with("426");
        if (otherProtocol)
            text += ", upgrade\r\nUpgrade: websocket";  // RFC 9110, 15.5.22: names the protocol
        if (otherProtocol || status.starts_with("400"))
            text += "\r\nSec-WebSocket-Version: " + std::string(kVersion);  // RFC 6455, 4.4
        return text + "\r\nContent-Length: 0\r\n\r\n";
    }
};
constexpr const char* kBadRequest = "400 Bad Request";
constexpr const char* kUpgradeRequired = "426 Upgrade Required";

/// None: the request is for a WebSocket at `target`, with this subprotocol.
std::optional<Refusal> refusalOf(const Request& request, std::string_view target) {
    if (!beast::websocket::is_upgrade(request))
        return Refusal{kUpgradeRequired, "plain HTTP, not a WebSocket"};
    if (request.target() != beastView(target))
        return Refusal{"404 Not Found", "asked for " + plainly(request.target(), 60)};
    if (request.count(http::field::host) != 1) return Refusal{kBadRequest, "needs exactly one Host header"};
    const auto version = request[http::field::sec_websocket_version];
    if (version.empty()) return Refusal{kBadRequest, "sent no WebSocket version"};
    if (version != beastView(kVersion))
        return Refusal{kUpgradeRequired, "uses WebSocket version " + plainly(version, 20) + ", expected " +
                                             std::string(kVersion)};
    if (request[http::field::sec_websocket_key].empty()) return Refusal{kBadRequest, "sent no WebSocket key"};
    if (!http::token_list(request[http::field::sec_websocket_protocol]).exists(beastView(kSubprotocol)))
        return Refusal{kBadRequest, "doesn't offer the subprotocol " + std::string(kSubprotocol)};
    return std::nullopt;
}

/// Why the response doesn't open a WebSocket; none: it does. `accept`: what the key must have become.
std::optional<std::string> problemOf(const Response& response, std::string_view accept) {
    if (response.result() != http::status::switching_protocols)
        return "HTTP " + std::to_string(response.result_int());
    if (!http::token_list(response[http::field::upgrade]).exists("websocket") ||
        !http::token_list(response[http::field::connection]).exists("upgrade"))
        return "it switched to another protocol";
    if (response[http::field::sec_websocket_accept] != beastView(accept)) return "its accept key is wrong";
    if (response.count(http::field::sec_websocket_extensions) > 0)
        return "it added an extension that wasn't requested";
    if (response[http::field::sec_websocket_protocol] != beastView(kSubprotocol))
        return "it doesn't support " + std::string(kSubprotocol);
    return std::nullopt;
}

}  // namespace

std::string acceptFor(std::string_view key) {
    const std::string all = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";  // RFC 6455, 1.3
    std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
    SHA1(reinterpret_cast<const unsigned char*>(all.data()), all.size(), digest.data());
    return base64(digest);
}

asio::awaitable<void> upgrade(WebSocket& connection, std::string host, std::string_view target) {
    connection.socket.sendAtOnce();
    const std::string key = newKey();
    std::string request = "GET " + std::string(target) + " HTTP/1.1\r\nHost: " + host +
                          "\r\nUpgrade: websocket\r\nConnection: upgrade\r\nSec-WebSocket-Key: " + key +
                          "\r\nSec-WebSocket-Version: " + std::string(kVersion) +
                          "\r\nSec-WebSocket-Protocol: " + std::string(kSubprotocol) + "\r\n\r\n";
    co_await writeHead(connection, std::move(request));
    http::response_parser<http::empty_body> parser;
    co_await readHead(connection, parser);
    if (const auto problem = problemOf(parser.get(), acceptFor(key)))
        throw HandshakeFailed("the WebSocket handshake failed: " + *problem);
    connection.isUpgraded();
}

asio::awaitable<void> awaitUpgrade(WebSocket& connection, std::string_view target, EarlyFrames early) {
    const HttpRouter router = [target](const HttpRequest&) { return HttpRoute(target); };
    co_await awaitRequest(connection, router, early);
}

asio::awaitable<bool> awaitRequest(WebSocket& connection, const HttpRouter& router, EarlyFrames early) {
    connection.socket.sendAtOnce();
    http::request_parser<http::empty_body> parser;
    co_await readHead(connection, parser);
    const Request& request = parser.get();
    HttpRequest summary = summaryOf(request);
    summary.encrypted = connection.socket.tls() != nullptr;
    const HttpRoute route = router(summary);
    if (const auto* response = std::get_if<HttpResponse>(&route)) {
        co_await respond(connection, *response, request.method() != http::verb::head);
        co_return false;
    }
    connection.endpoint = std::get<std::string_view>(route);
    auto refusal = refusalOf(request, connection.endpoint);
    if (!refusal && early == EarlyFrames::Refused && !connection.ahead.bytes().empty())
        refusal = Refusal{kBadRequest, "sent messages before the handshake was complete"};
    if (refusal) {
        std::string answer = refusal->head();
        co_await writeHead(connection, std::move(answer));
        throw HandshakeFailed(refusal->why);
    }
    const auto key = request[http::field::sec_websocket_key];
    std::string answer =
        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: "
        "upgrade\r\nSec-WebSocket-Accept: " +
        acceptFor(std::string_view(key.data(), key.size())) +
        "\r\nSec-WebSocket-Protocol: " + std::string(kSubprotocol) + "\r\n\r\n";
    co_await writeHead(connection, std::move(answer));
    connection.isUpgraded();
    co_return true;
}

}  // namespace rondo::net
