#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "net/control/connection.h"
#include "net/control/rate_limited_log.h"
#include "net/control/token_bucket.h"
#include "net/security/join_code.h"
#include "net/websocket/io_thread.h"
#include "net/wire/control_message.h"

namespace rondo::net {

/// The part of an address that identifies a client: all of an IPv4 address, and the first four groups of an
/// IPv6 address, because one machine usually has 2⁶⁴ of those.
std::string_view networkOf(std::string_view address);

/// How long the answer to a wrong proof is delayed: 1 s, then 2, 4, 8, 8 … s for each address. Remembers a
/// limited number of addresses.
class FailedAttempts {
  public:
    using Clock = std::chrono::steady_clock;
    static constexpr std::size_t kMostAddresses = 4096;

    FailedAttempts(Clock::duration first, Clock::duration most) : first_(first), most_(most) {}

    Clock::duration delay(std::string_view address, Clock::time_point now);
    std::size_t addresses() const { return attempts_.size(); }

  private:
    struct Attempts {
        Clock::duration next{};
        Clock::time_point last{};
    };
    void forget(Clock::time_point now);

    Clock::duration first_, most_;
    std::map<std::string, Attempts, std::less<>> attempts_;
};

/// Bounds the rate at which codes can be guessed. Delaying refusals is not enough, because a missing welcome
/// already reveals a wrong guess. So proofs wait here, unchecked, while wrong ones have used up the rate.
/// Right proofs use none of it, since a whole class may share an address. Addresses take turns.
class ProofQueue {
  public:
    using Clock = TokenBucket::Clock;
    struct Proof {
        std::function<bool()> abandoned;  ///< its connection has closed, so it is never checked
        std::function<bool()> check;      ///< returns false for a wrong proof
    };

    explicit ProofQueue(TokenBucket::Rate guesses, Clock::time_point now = Clock::now())
        : guesses_(guesses, now) {}

    void add(std::string_view address, Proof proof);
    /// Checks as many proofs as the rate allows.
    void checkDue(Clock::time_point now);
    bool empty() const { return lines_.empty(); }

  private:
    struct Line {
        std::string network;
        std::deque<Proof> proofs;
    };
    void dropAbandoned();

    TokenBucket guesses_;
    std::list<Line> lines_;  ///< none is empty; the first has its turn
};

/// Lets in connections that prove that they know the code (net/PROTOCOL.md, "Joining"). Before that they are
/// sent nothing but a challenge. Wrong proofs are refused after a delay. On the io thread.
class Authenticator {
  public:
    struct Options {
        JoinCode code;
        FailedAttempts::Clock::duration firstDelay = std::chrono::seconds(1),
                                        mostDelay = std::chrono::seconds(8);
        /// While it returns false, browsers are refused (4007) before any proof is checked.
        std::function<bool()> allowsBrowsers = [] { return false; };
        TokenBucket::Rate guesses = {};  ///< of wrong proofs, from all addresses together
        /// A member that shows its token has proved the code before, so it does not wait behind guesses.
        std::function<bool(const Bytes16&)> knowsToken = [](const Bytes16&) { return false; };
        /// Set in an encrypted class. Only browsers may then do without TLS, and this code admits only them.
        std::optional<JoinCode> pageCode = {};
    };
    /// Called with a connection that has proved itself; `proof` is the host's own, for the welcome. Limits
    /// and handlers are still those for connections that are not trusted.
    using Accepted = std::function<void(std::shared_ptr<Connection>, const Hello&, const Bytes32& proof)>;

    Authenticator(IoThread& io, const Options& options, RateLimitedLog& log, Accepted accepted);
    ~Authenticator();

    /// A connection that has just been accepted.
    void receive(const std::shared_ptr<Connection>& connection);
    std::uint64_t refused() const;

  private:
    struct Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace rondo::net
