#include "net/membership/member.h"

#include <atomic>
#include <mutex>
#include <utility>

#include "engine/base/functions.h"
#include "net/control/connection.h"
#include "net/control/outbox.h"
#include "net/security/authentication.h"

namespace rondo::net {

namespace {

constexpr std::size_t kMostBody = std::size_t{1} << 30;

bool worthRetrying(const Connection::Closed& closed) {
    switch (closed.code) {
        case CloseCode::GoingAway:
        case CloseCode::TooSlow:
        case CloseCode::Overflow:
        case CloseCode::Full:
            return true;
        default:
            return closed.broken;
    }
}

}  // namespace

struct Member::Impl : std::enable_shared_from_this<Impl> {
    Impl(IoThread& thread, MemberOptions o, MemberHandlers h)
        : io(thread), options(std::move(o)), handlers(std::move(h)) {}

    void begin() {
        if (over) return;
        ExpectedCertificate certificate{options.fingerprint, options.code.fingerprint};
        if (!options.url.secure && !certificate.empty())
            return refused(CloseCode::WrongProof, "this code is for an encrypted class");
        Connection::Handlers own;
        own.text = [self = shared_from_this()](std::string_view text) { self->receivedText(text); };
        own.binary = [self = shared_from_this()](std::span<const std::byte> bytes) {
            self->receivedBinary(bytes);
        };
        own.closed = [self = shared_from_this()](const Connection::Closed& closed) { self->ended(closed); };
        own.silent = [self = shared_from_this()](const std::string& why) { return self->awaitsHost(why); };
        own.opened = [self = shared_from_this()] {
            // The host delays its answer to a wrong code.
            self->connection->setDeadline(self->options.joinWithin, CloseCode::TooSlow,
                                          "no response from the host");
        };
        where = {options.url, std::move(certificate), options.joinWithin};
        auto made = dial(io, where, std::move(own), {kMostTextBytesBefore, 0, options.outbox});
        const std::lock_guard lock(mutex);
        connection = std::move(made);
    }

    // Joining.

    void receivedText(std::string_view text) {
        const auto arrived = steadyNow().count();
        heardHost();
        const auto message = readControlMessage(text, joined ? kMostTextBytesAfter : kMostTextBytesBefore);
        if (!message) return close(CloseCode::Unreadable, message.error());
        if (!joined) {
            std::visit(Overloaded{
                           [&](const Challenge& challenge) { answer(challenge); },
                           [&](const Welcome& welcome) { welcomed(welcome); },
                           [&](const Refused& refusal) { refused(refusal.code, refusal.why); },
                           [&](const auto&) { close(CloseCode::OutOfTurn, outOfTurn(*message)); },
                       },
                       *message);
            return;
        }
        std::visit(Overloaded{
                       [&](const ClockAsked& question) { answerClock(question, arrived); },
                       [&](const Removed& removed) {
                           finish({CloseCode::Removed, removed.why, true, false});
                           drop();
                       },
                       [&](const Roster&) { pass(*message); },
                       [&](const Rename&) { pass(*message); },
                       [&](const Relayed&) { pass(*message); },
                       [&](const BlobComes&) { pass(*message); },
                       [&](const NoBlob&) { pass(*message); },
                       [&](const KeepWaiting&) { pass(*message); },
                       [&](const Poll&) { passToRespondent(*message); },
                       [&](const Vote&) { passToRespondent(*message); },
                       [&](const auto&) { close(CloseCode::OutOfTurn, outOfTurn(*message)); },
                   },
                   *message);
    }

    static std::string outOfTurn(const ControlMessage& message) {
        return "the host sent an unexpected " + std::string(nameOf(message)) + " message";
    }

    void pass(const ControlMessage& message) {
        if (handlers.controlMessage && !over) handlers.controlMessage(message);
    }

    void passToRespondent(const ControlMessage& message) {
        if (options.role != Role::Respondent) return close(CloseCode::OutOfTurn, outOfTurn(message));
        pass(message);
    }

    void answer(const Challenge& challenge) {
        if (challenge.version != kProtocolVersion)
            return close(CloseCode::Version,
                         "the host uses protocol version " + std::to_string(challenge.version) +
                             ", but this program uses version " + std::to_string(kProtocolVersion));
        if (challenge.iterations > kMostIterations)
            return close(CloseCode::OutOfTurn, "the host demands too many key derivation iterations");
        if (asked) return close(CloseCode::OutOfTurn, "the host sent a second challenge");
        asked = true;
        key = keyOfCode(options.code.secret, challenge.salt, challenge.iterations);
        handshake = {challenge.nonce, randomSecret(), nameOf(options.role), connection->fingerprint()};
        Hello hello;
        hello.role = options.role;
        hello.name = tidyName(options.name);
        hello.nonce = handshake.clientNonce;
        hello.proof = proofOfClient(key, handshake);
        if (options.role != Role::Viewer) hello.token = options.token;
        connection->send(Outgoing(toText(hello)));
    }

    void welcomed(const Welcome& welcome) {
        if (!asked) return close(CloseCode::OutOfTurn, "the host sent its welcome before its challenge");
        if (!same(welcome.proof, proofOfHost(key, handshake)))
            return close(CloseCode::WrongProof, "the server doesn't know the code, so it is not your host");
        if (const std::string why = versionConflict(options.software, welcome.software);
            options.role == Role::Worker && !why.empty()) {
            connection->send(Outgoing(toText(Leave{why})));  // which the host shows
            return close(CloseCode::Version, why);
        }
        joined = true;
        connection->clearDeadline();
        connection->setLimits({kMostTextBytesAfter, kMostBody + FrameHeader::kBytes, options.outbox});
        connection->keepAlive(options.heartbeat, options.silence);
        if (options.role == Role::Viewer && options.credit > 0) giveCredit(options.credit);
        if (handlers.joined && !over) handlers.joined(welcome);
        if (handlers.beat && !over) nextBeat();
    }

    // Joined.

    void nextBeat() {
        if (!beatTimer) beatTimer.emplace(io);
        beatTimer->start(options.heartbeat, [self = shared_from_this()] {
            if (self->silences == 0) self->handlers.beat(self->connection->binaryBytes());
            self->nextBeat();
        });
    }

    void receivedBinary(std::span<const std::byte> bytes) {
        heardHost();
        const auto header = decodeFrameHeader(bytes);
        if (!header) return close(CloseCode::Unreadable, header.error());
        const auto body = bytes.subspan(FrameHeader::kBytes);
        const bool fits = header->kind == FrameHeader::Kind::Events
                              ? options.role == Role::Viewer
                              : header->kind != FrameHeader::Kind::Data && options.role == Role::Worker;
        if (!fits) return close(CloseCode::OutOfTurn, "the host sent a frame meant for another role");
        if (header->payloadBytes != body.size())
            return close(CloseCode::Unreadable, "a message's length differs from its header");
        if (handlers.binaryMessage && !over) handlers.binaryMessage(*header, body);
        if (options.role != Role::Viewer || options.credit == 0 || over) return;
        taken += static_cast<std::int64_t>(body.size());
        // Not for every message, since each Credit is a message too.
        if (taken >= options.credit / 4) giveCredit(std::exchange(taken, 0));
    }

    void giveCredit(std::int64_t bytes) { connection->send(Outgoing(toText(Credit{bytes}))); }

    void answerClock(const ClockAsked& question, std::int64_t arrived) {
        if (question.told) {
            offset.store(question.told->offset, std::memory_order_relaxed);
            uncertainty.store(question.told->uncertainty, std::memory_order_release);
        }
        connection->send(
            Outgoing(toText(ClockAnswered{question.id, question.t0, arrived, steadyNow().count()})));
    }

    // A silent host.

    bool awaitsHost(const std::string& why) {
        if (silences == 0 && !(handlers.awaitsSilentHost && handlers.awaitsSilentHost(why))) return false;
        if (++silences * options.silence > options.maxSuspension) return false;
        if (!probe) probeHost(why);
        return true;
    }

    /// Only a running host completes a WebSocket handshake. If it does, the silent connection is broken.
    void probeHost(const std::string& why) {
        Connection::Handlers own;
        own.opened = [self = shared_from_this(), why] {
            self->probe->close(CloseCode::Normal, kProbeReason);
            if (self->silences > 0 && !self->over)
                self->connection->setDeadline(self->options.silence / 2, CloseCode::TooSlow, why);
        };
        own.closed = [self = shared_from_this()](const Connection::Closed&) { self->probe.reset(); };
        probe = dial(io, where, std::move(own), {});
    }

    void heardHost() {
        if (std::exchange(silences, 0) == 0) return;
        connection->clearDeadline();
        if (handlers.hostIsBack && !over) handlers.hostIsBack();
    }

    // Closing.

    void refused(CloseCode code, const std::string& why) {
        finish({code, why, false, code == CloseCode::Full});
        drop();
    }

    /// Ends the connection from this side.
    void close(CloseCode code, const std::string& why) {
        finish({code, why, joined, false});
        if (connection) connection->close(code, why);
    }

    void ended(const Connection::Closed& closed) {
        finish({closed.code, closed.why, joined, worthRetrying(closed)});
    }

    void drop() {
        if (connection) connection->close(CloseCode::Normal, "");
    }

    void leave(const std::string& why) {
        if (over) return;
        finish({CloseCode::Normal, why.empty() ? "left" : why, joined, false});
        if (!connection) return;
        if (joined) connection->send(Outgoing(toText(Leave{why})));
        connection->close(CloseCode::Normal, why);
    }

    void finish(const MemberEnd& end) {
        if (std::exchange(over, true)) return;
        beatTimer.reset();
        if (connection) connection->setHandlers({});
        if (probe) probe->close(CloseCode::Normal, kProbeReason);
        if (!silent && handlers.closed)
            io.post([self = shared_from_this(), end] {
                if (!self->silent) self->handlers.closed(end);
            });
    }

    std::size_t waitingBytes() {
        const std::lock_guard lock(mutex);
        return connection ? connection->waitingBytes() : 0;
    }

    Connection::Sent send(Outgoing message) {
        std::shared_ptr<Connection> there;
        {
            const std::lock_guard lock(mutex);
            there = connection;
        }
        if (!there) return Connection::Sent::Closed;
        const auto sent = there->send(std::move(message));
        if (sent == Connection::Sent::Full)
            io.post([self = shared_from_this()] {
                self->finish({CloseCode::Overflow, "the host stopped reading messages", self->joined, true});
                self->connection->close(CloseCode::Overflow, "the host stopped reading messages");
            });
        return sent;
    }

    IoThread& io;
    const MemberOptions options;
    const MemberHandlers handlers;
    mutable std::mutex mutex;  ///< for the pointer only
    std::shared_ptr<Connection> connection;
    DialOptions where;
    std::optional<Timer> beatTimer;
    std::shared_ptr<Connection> probe;  ///< while it is being dialled
    int silences = 0;                   ///< periods of silence since the host's last message
    Bytes32 key{};
    Handshake handshake;
    bool asked = false, joined = false, over = false, silent = false;
    std::int64_t taken = 0;
    std::atomic<std::int64_t> offset{0}, uncertainty{-1};
};

Member::Member(IoThread& io, MemberOptions options, MemberHandlers handlers)
    : impl_(std::make_shared<Impl>(io, std::move(options), std::move(handlers))) {
    io.post([in = impl_] { in->begin(); });
}

Member::~Member() {
    impl_->io.perform([this] {
        impl_->silent = true;
        impl_->leave("");
    });
}

Connection::Sent Member::send(Outgoing message) {
    return impl_->send(std::move(message));
}

Connection::Sent Member::send(const FrameHeader& header, std::span<const std::byte> body) {
    return send(Outgoing(header, body));
}

Connection::Sent Member::send(const ControlMessage& message) {
    return send(Outgoing(toText(message)));
}

std::size_t Member::waitingBytes() const {
    return impl_->waitingBytes();
}

void Member::leave(std::string why) {
    impl_->io.post([in = impl_, why = std::move(why)] { in->leave(why); });
}

std::optional<Member::HostClock> Member::clock() const {
    const auto uncertainty = impl_->uncertainty.load(std::memory_order_acquire);
    if (uncertainty < 0) return std::nullopt;
    return HostClock{Nanoseconds{impl_->offset.load(std::memory_order_relaxed)}, Nanoseconds{uncertainty}};
}

std::string Member::localAddress() const {
    std::string address;
    impl_->io.perform([&] {
        if (impl_->connection) address = impl_->connection->localAddress();
    });
    return address;
}

}  // namespace rondo::net
