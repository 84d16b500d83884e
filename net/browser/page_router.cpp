#include "net/browser/page_router.h"

#include <strings.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "engine/base/name_lookup.h"
#include "engine/base/resources.h"
#include "net/websocket/upgrade.h"
#include "net/websocket/url.h"

namespace rondo::net {

namespace {

constexpr std::string_view kForbidden = "403 Forbidden", kNotFound = "404 Not Found";
constexpr const char* kCommonHeaders =
    "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n";

/// `text` never quotes the request.
HttpResponse textResponse(std::string_view status, const std::string& text, const std::string& headers = {}) {
    return {status,
            headers + kCommonHeaders +
                "Content-Type: text/plain; charset=utf-8\r\nContent-Security-Policy: default-src 'none'\r\n",
            std::make_shared<const std::string>(text + "\n")};
}

bool originIsHost(const HttpRequest& request, const char* scheme) {
    return request.origin == scheme + request.host;
}

}  // namespace

PageRouter::PageRouter(Options options, RateLimitedLog& log) : options_(std::move(options)), log_(log) {}

HttpRoute PageRouter::route(const HttpRequest& request, std::string_view client) {
    HttpRoute chosen = decide(request, client);
    const auto* response = std::get_if<HttpResponse>(&chosen);
    // Phones ask for icons on their own, so a missing page is not worth a line.
    if (response && response->status.starts_with('4') && response->status != kNotFound)
        log_.say("http",
                 std::string(client) + ": refused: " + response->body->substr(0, response->body->find('\n')));
    return chosen;
}

HttpRoute PageRouter::decide(const HttpRequest& request, std::string_view client) {
    const bool forPage = request.target == "/" || request.target.starts_with("/?");
    if (!forPage && request.target != kBrowserEndpoint) {
        // Programs may use any name for the host, and some WebSocket libraries repeat it as the Origin.
        if (request.origin && !originIsHost(request, "http://") && !originIsHost(request, "https://"))
            return textResponse(kForbidden, "Other websites may not connect to this class.");
        if (!request.upgrade && request.target != kEndpoint)
            return textResponse(kNotFound, "There is no such page.");
        return kEndpoint;
    }
    // A page can't read the status of a failed handshake, so the Authenticator refuses its WebSocket instead.
    if (forPage && !allowed_) return textResponse(kForbidden, kBrowsersOff);
    if (!withinRate(client))
        return textResponse("429 Too Many Requests", "Too many requests. Try again in a moment.",
                            "Retry-After: 5\r\n");
    if (!isOwnHost(request.host))
        return textResponse(kForbidden, "Open this page at the address that the teacher's screen shows.");
    if (options_.requiresHttps && !request.encrypted)
        return textResponse(kForbidden, "This page is encrypted. Type https:// before its address.");
    if (!forPage) {
        if (originIsHost(request, request.encrypted ? "https://" : "http://")) return kBrowserEndpoint;
        return textResponse(kForbidden, "Only the class's own page may connect here.");
    }
    if (request.method != "GET" && request.method != "HEAD")
        return textResponse("405 Method Not Allowed", "This page can only be read.", "Allow: GET, HEAD\r\n");
    return page(request);
}

/// Prevents DNS rebinding, in which a website points its own domain at this host. No outsider can own an IP
/// address, a name without dots, or a name in .local.
bool PageRouter::isOwnHost(const std::string& host) const {
    constexpr std::string_view kAllowed =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:[]";
    if (host.find_first_not_of(kAllowed) != std::string::npos) return false;
    const auto url = readUrl(host);
    if (!url) return false;
    const std::string& name = url->host;
    if (isNumericAddress(name) || name.find('.') == std::string::npos || name.ends_with(".local"))
        return true;
    return std::ranges::any_of(
        options_.names, [&](const std::string& own) { return ::strcasecmp(own.c_str(), name.c_str()) == 0; });
}

bool PageRouter::withinRate(std::string_view client) {
    auto found = clients_.find(client);
    if (found == clients_.end()) {
        if (clients_.size() >= kMaxClients)
            clients_.erase(std::ranges::min_element(clients_, {},
                                                    [](const auto& one) { return one.second.lastUsed(); }));
        found = clients_.emplace(client, TokenBucket(options_.requests)).first;
    }
    return found->second.take();
}

HttpResponse PageRouter::page(const HttpRequest& request) {
    const std::string& host = request.host;
    if (!page_) {
        auto read = readVotingPage(resourcesFolder() + "/web");
        if (!read) {
            log_.say("page", "the voting page is missing: " + read.error());
            return textResponse("500 Internal Server Error", "The voting page is not installed on the host.");
        }
        page_ = *std::move(read);
    }
    // The page may open one WebSocket. A policy can't name an IPv6 address, so that falls back to 'self'.
    const std::string socket = host.starts_with('[') ? "'self'"
                                                     : (request.encrypted ? "wss://" : "ws://") + host +
                                                           std::string(kBrowserEndpoint);
    return {"200 OK",
            std::string(kCommonHeaders) +
                "Content-Type: text/html; charset=utf-8\r\nContent-Security-Policy: " + page_->policy +
                "; connect-src " + socket + "\r\n",
            page_->html};
}

}  // namespace rondo::net
