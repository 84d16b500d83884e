#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/browser/voting_page.h"
#include "net/control/rate_limited_log.h"
#include "net/control/token_bucket.h"
#include "net/websocket/http_route.h"

namespace rondo::net {

inline constexpr const char* kBrowsersOff = "The teacher has turned off voting from browsers.";

/// Decides what each HTTP request to a host gets: the voting page, a WebSocket or a refusal. It checks Host,
/// Origin and the rate of requests (net/PROTOCOL.md, "Browsers"). On the io thread.
class PageRouter {
  public:
    static constexpr std::size_t kMaxClients = 4096;  ///< whose rates are tracked
    struct Options {
        bool requiresHttps = false;
        std::vector<std::string> names;  ///< DNS names of this host; empty ones are ignored
        TokenBucket::Rate requests;      ///< for each client
    };
    PageRouter(Options options, RateLimitedLog& log);

    /// Browsers are not allowed at first.
    void allow(bool allowed) { allowed_ = allowed; }
    bool allowed() const { return allowed_; }
    /// `client`: the address or network that the request came from. Refusals are logged.
    HttpRoute route(const HttpRequest& request, std::string_view client);

  private:
    HttpRoute decide(const HttpRequest& request, std::string_view client);
    bool isOwnHost(const std::string& host) const;
    bool withinRate(std::string_view client);
    HttpResponse page(const HttpRequest& request);

    const Options options_;
    RateLimitedLog& log_;
    bool allowed_ = false;
    std::optional<VotingPage> page_;  ///< read for the first request
    std::map<std::string, TokenBucket, std::less<>> clients_;
};

}  // namespace rondo::net
