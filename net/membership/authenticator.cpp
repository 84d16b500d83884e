#include "net/membership/authenticator.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "net/browser/page_router.h"
#include "net/security/authentication.h"
#include "net/websocket/upgrade.h"
#include "net/wire/software.h"

namespace rondo::net {
namespace {

constexpr std::chrono::minutes kForgiven{1};
constexpr std::chrono::milliseconds kProofQueueTick{10};
/// Longer than any client waits for its welcome.
constexpr std::chrono::seconds kMaxProofWait{30};

}  // namespace

std::string_view networkOf(std::string_view address) {
    if (address.find(':') == std::string_view::npos) return address;
    std::size_t end = 0;
    for (int groups = 0; groups < 4; ++groups) {
        const std::size_t colon = address.find(':', end);
        // "::" before the fourth group stands for zeros: the network is what precedes it.
        if (colon == std::string_view::npos || address.substr(colon, 2) == "::")
            return address.substr(0, colon);
        end = colon + 1;
    }
    return address.substr(0, end - 1);
}

FailedAttempts::Clock::duration FailedAttempts::delay(std::string_view address, Clock::time_point now) {
    const std::string_view network = networkOf(address);
    auto found = attempts_.find(network);
    if (found == attempts_.end()) {
        if (attempts_.size() >= kMostAddresses) forget(now);
        found = attempts_.emplace(std::string(network), Attempts{first_, now}).first;
    }
    Attempts& attempts = found->second;
    if (now - attempts.last > kForgiven) attempts.next = first_;
    attempts.last = now;
    const auto delay = attempts.next;
    attempts.next = std::min(2 * attempts.next, most_);
    return delay;
}

void FailedAttempts::forget(Clock::time_point now) {
    std::erase_if(attempts_, [&](const auto& entry) { return now - entry.second.last > kForgiven; });
    if (attempts_.size() < kMostAddresses) return;
    const auto oldest =
        std::min_element(attempts_.begin(), attempts_.end(),
                         [](const auto& a, const auto& b) { return a.second.last < b.second.last; });
    attempts_.erase(oldest);
}

void ProofQueue::add(std::string_view address, Proof proof) {
    const std::string_view network = networkOf(address);
    auto line = std::ranges::find(lines_, network, &Line::network);
    if (line == lines_.end()) line = lines_.insert(line, Line{std::string(network), {}});
    line->proofs.push_back(std::move(proof));
}

void ProofQueue::dropAbandoned() {
    for (Line& line : lines_)
        std::erase_if(line.proofs, [](const Proof& proof) { return proof.abandoned(); });
    lines_.remove_if([](const Line& line) { return line.proofs.empty(); });
}

void ProofQueue::checkDue(Clock::time_point now) {
    dropAbandoned();
    while (!lines_.empty() && guesses_.hasToken(now)) {
        std::deque<Proof>& proofs = lines_.front().proofs;
        const bool right = proofs.front().check();
        proofs.pop_front();
        if (!right) guesses_.take(now);
        if (proofs.empty())
            lines_.pop_front();
        else if (!right)
            lines_.splice(lines_.end(), lines_, lines_.begin());
    }
}

struct Authenticator::Impl : std::enable_shared_from_this<Impl> {
    Impl(IoThread& thread, const Options& o, RateLimitedLog& quiet, Accepted then)
        : io(thread),
          log(quiet),
          accepted(std::move(then)),
          allowsBrowsers(o.allowsBrowsers),
          knowsToken(o.knowsToken),
          attempts(o.firstDelay, o.mostDelay),
          proofs(o.guesses),
          nextCheck(thread) {
        const Bytes32 random = randomSecret();
        std::copy_n(random.begin(), salt.size(), salt.begin());
        key = keyOfCode(o.code.secret, salt, Challenge{}.iterations);
        if (o.pageCode) pageKey = keyOfCode(o.pageCode->secret, salt, Challenge{}.iterations);
    }

    struct Applicant {
        OpenChallenge challenge;
        std::optional<Hello> hello;
    };

    void receive(const std::shared_ptr<Connection>& connection) {
        auto applicant = std::make_shared<Applicant>();
        const std::weak_ptr<Connection> weak = connection;
        Connection::Handlers handlers;
        handlers.opened = [this, self = shared_from_this(), weak, applicant] {
            if (const auto there = weak.lock(); there && !over && admits(there))
                there->send(Outgoing(toText(Challenge{kProtocolVersion, salt, Challenge{}.iterations,
                                                      applicant->challenge.nonce()})));
        };
        handlers.text = [this, self = shared_from_this(), weak, applicant](std::string_view text) {
            if (const auto there = weak.lock(); there && !over && admits(there))
                takeHello(there, applicant, text);
        };
        // A copy of the address: the log names connections that are gone by then.
        handlers.closed = [this, self = shared_from_this(), applicant,
                           address = connection->remoteAddress()](const Connection::Closed& closed) {
            if (over || closed.served || (closed.why == kProbeReason && !applicant->hello)) return;
            ++refused;
            log.say("not joined " + std::to_string(static_cast<int>(closed.code)),
                    address + ": failed to join: " + closed.why);
        };
        connection->setHandlers(std::move(handlers));
    }

    /// Refuses a browser while browsers are turned off, and any other client without TLS in an encrypted
    /// class.
    bool admits(const std::shared_ptr<Connection>& connection) {
        const bool isBrowser = connection->endpoint() == kBrowserEndpoint;
        if (isBrowser && !allowsBrowsers()) {
            refuse(connection, CloseCode::Removed, kBrowsersOff);
            return false;
        }
        if (isBrowser || !pageKey || !connection->fingerprint().empty()) return true;
        refuse(connection, CloseCode::Version,
               "this class of " + ownSoftware() +
                   " is encrypted; connect with TLS, or start the host with --plain");
        return false;
    }

    /// Over HTTPS, a browser may also prove the workers' code.
    const Bytes32& keyFor(const Connection& connection, const Hello& hello,
                          const Handshake& handshake) const {
        if (hello.role != Role::Browser || !pageKey) return key;
        const bool usesWorkersCode =
            !connection.fingerprint().empty() && same(hello.proof, proofOfClient(key, handshake));
        return usesWorkersCode ? key : *pageKey;
    }

    void takeHello(const std::shared_ptr<Connection>& connection, const std::shared_ptr<Applicant>& applicant,
                   std::string_view text) {
        if (applicant->hello)
            return connection->close(CloseCode::OutOfTurn, "sent another message before the host replied");
        const auto message = readControlMessage(text, kMostTextBytesBefore);
        if (!message) return connection->close(CloseCode::Unreadable, message.error());
        const Hello* hello = std::get_if<Hello>(&*message);
        if (!hello)
            return connection->close(CloseCode::OutOfTurn,
                                     "sent " + std::string(nameOf(*message)) + " before hello");
        if (hello->version != kProtocolVersion)
            return refuse(connection, CloseCode::Version,
                          "uses protocol version " + std::to_string(hello->version) +
                              ", but the host uses version " + std::to_string(kProtocolVersion));
        const bool browser = connection->endpoint() == kBrowserEndpoint;
        if (browser != (hello->role == Role::Browser))
            return refuse(connection, CloseCode::OutOfTurn,
                          "the role " + std::string(nameOf(hello->role)) + " is not allowed at this path");
        applicant->hello = *hello;
        if (hello->token && knowsToken(*hello->token)) {
            check(connection, *applicant);
            return;
        }
        connection->setDeadline(kMaxProofWait, CloseCode::TooSlow, "the host is busy with wrong join codes");
        const std::weak_ptr<Connection> weak = connection;
        proofs.add(connection->remoteAddress(),
                   {.abandoned = [weak] { return weak.expired() || weak.lock()->isClosed(); },
                    .check = [this, weak, applicant] { return check(weak.lock(), *applicant); }});
        checkWaitingProofs();
    }

    void checkWaitingProofs() {
        proofs.checkDue(ProofQueue::Clock::now());
        if (proofs.empty()) return;
        nextCheck.start(kProofQueueTick, [self = shared_from_this()] {
            if (!self->over) self->checkWaitingProofs();
        });
    }

    /// Welcomes or refuses the connection. Returns false if its proof was wrong.
    bool check(const std::shared_ptr<Connection>& connection, Applicant& applicant) {
        if (!admits(connection)) return true;
        const Hello& hello = *applicant.hello;
        // A page can't read the certificate of its connection.
        const auto fingerprint =
            hello.role == Role::Browser ? std::span<const std::uint8_t>() : connection->fingerprint();
        const Handshake handshake{applicant.challenge.nonce(), hello.nonce, nameOf(hello.role), fingerprint};
        const Bytes32& expected = keyFor(*connection, hello, handshake);
        if (!applicant.challenge.answeredBy(hello.proof, expected, handshake)) {
            refuseLater(connection);
            return false;
        }
        accepted(connection, hello, proofOfHost(expected, handshake));
        return true;
    }

    void refuse(const std::shared_ptr<Connection>& connection, CloseCode code, const std::string& why) {
        connection->send(Outgoing(toText(Refused{code, why})));
        connection->close(code, why);
    }

    void refuseLater(const std::shared_ptr<Connection>& connection) {
        const auto delay = attempts.delay(connection->remoteAddress(), FailedAttempts::Clock::now());
        constexpr std::chrono::seconds kSpare{5};
        connection->setDeadline(delay + kSpare, CloseCode::TooSlow, "the handshake timed out");
        io.postAfter(delay, [self = shared_from_this(), weak = std::weak_ptr(connection)] {
            if (const auto there = weak.lock(); there && !self->over)
                self->refuse(there, CloseCode::WrongProof, "wrong code");
        });
    }

    IoThread& io;
    RateLimitedLog& log;
    Accepted accepted;
    std::function<bool()> allowsBrowsers;
    std::function<bool(const Bytes16&)> knowsToken;
    FailedAttempts attempts;
    ProofQueue proofs;
    Timer nextCheck;
    Bytes16 salt{};
    Bytes32 key{};
    std::optional<Bytes32> pageKey;
    std::uint64_t refused = 0;
    bool over = false;
};

Authenticator::Authenticator(IoThread& io, const Options& options, RateLimitedLog& log, Accepted accepted)
    : impl_(std::make_shared<Impl>(io, options, log, std::move(accepted))) {}

Authenticator::~Authenticator() {
    impl_->over = true;
    impl_->accepted = {};
    impl_->nextCheck.cancel();
}

void Authenticator::receive(const std::shared_ptr<Connection>& connection) {
    impl_->receive(connection);
}

std::uint64_t Authenticator::refused() const {
    return impl_->refused;
}

}  // namespace rondo::net
