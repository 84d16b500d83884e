#include "net/membership/worker_sessions.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "engine/base/functions.h"
#include "net/wire/software.h"

namespace rondo::net {

// Joining.

void WorkerSessions::enter(const std::shared_ptr<Connection>& connection, const Hello& hello,
                           const Bytes32& proof) {
    if (hello.token) {
        // Its old connection may look alive although a cable was pulled. It ends now, with what ran over it.
        const auto known = directory_.ofToken(*hello.token);
        if (known && sessions_.count(*known))
            lose(*known, MemberState::Lost, CloseCode::Replaced, "has joined again");
    }
    const auto [how, info] = directory_.enter(hello, connection);
    sessions_.emplace(how.member, Session{connection, MemberClock(connection)});
    connection->setLimits(limits());
    connection->keepAlive(options_.heartbeat, options_.silence);
    connection->setHandlers(handlersOf(how.member, connection.get()));
    connection->send(Outgoing(toText(Welcome{proof, how.member, info.name, how.token, options_.software})));
    log_.say("joined", info.address + ": " + info.name + (how.returned ? " is back" : " has joined"));
    tell(info);
    sessions_.at(how.member).clock.ask();
}

Connection::Limits WorkerSessions::limits() const {
    return {kMostTextBytesAfter, mostMessage_ + FrameHeader::kBytes, options_.outbox};
}

void WorkerSessions::limitMessages(std::size_t bytes) {
    mostMessage_ = std::min(bytes, kMostBody);
    for (auto& [id, session] : sessions_) session.connection->setLimits(limits());
}

Connection::Handlers WorkerSessions::handlersOf(MemberId member, const Connection* connection) {
    // An exception that one member's message causes ends that member only, not the thread of all connections.
    const auto guarded = [self = shared_from_this(), member](auto&& work) {
        if (self->over_ || !self->sessions_.count(member)) return;
        try {
            work(*self);
        } catch (const std::exception& error) {
            self->lose(member, MemberState::Lost, CloseCode::Unreadable,
                       std::string("its message could not be processed: ") + error.what());
        }
    };
    Connection::Handlers own;
    own.text = [guarded, member](std::string_view text) {
        guarded([&](WorkerSessions& all) { all.receivedText(member, text); });
    };
    own.binary = [guarded, member](std::span<const std::byte> bytes) {
        guarded([&](WorkerSessions& all) { all.receivedBinary(member, bytes); });
    };
    own.drained = [guarded, member] {
        guarded([&](WorkerSessions& all) {
            if (all.handlers_.drained) all.handlers_.drained(member);
        });
    };
    own.closed = [self = shared_from_this(), member, connection](const Connection::Closed& closed) {
        self->ended(member, connection, closed);
    };
    return own;
}

// Messages.

void WorkerSessions::receivedText(MemberId member, std::string_view text) {
    const auto arrived = MemberClock::now();
    const auto message = readControlMessage(text);
    if (!message) return lose(member, MemberState::Lost, CloseCode::Unreadable, message.error());
    std::visit(Overloaded{
                   [&](const Ready& ready) { readied(member, ready); },
                   [&](const Rename& wish) { rename(member, wish.name); },
                   [&](const Leave& leave) {
                       lose(member, MemberState::Left, CloseCode::Normal,
                            leave.why.empty() ? "left" : leave.why);
                   },
                   [&](const ClockAnswered& answer) {
                       MemberClock& clock = sessions_.at(member).clock;
                       if (clock.answered(answer, arrived)) tellClock(member, clock.estimate());
                   },
                   [&](const Want& want) {
                       if (handlers_.wanted) handlers_.wanted(member, want);
                   },
                   [&](const Progress& progress) {
                       if (handlers_.progressed) handlers_.progressed(member, progress);
                   },
                   [&](const auto&) {
                       lose(member, MemberState::Lost, CloseCode::OutOfTurn,
                            "a worker may not send " + std::string(nameOf(*message)));
                   },
               },
               *message);
}

void WorkerSessions::receivedBinary(MemberId member, std::span<const std::byte> bytes) {
    const auto header = decodeFrameHeader(bytes);
    if (!header) return lose(member, MemberState::Lost, CloseCode::Unreadable, header.error());
    const auto body = bytes.subspan(FrameHeader::kBytes);
    if (header->kind != FrameHeader::Kind::RankMessage && header->kind != FrameHeader::Kind::Events)
        return lose(member, MemberState::Lost, CloseCode::OutOfTurn,
                    "sent a frame that is neither a rank message nor events");
    if (header->payloadBytes != body.size())
        return lose(member, MemberState::Lost, CloseCode::Unreadable,
                    "a message's length differs from its header");
    if (handlers_.binary) handlers_.binary(member, *header, body);
}

void WorkerSessions::readied(MemberId member, const Ready& ready) {
    // Unlike a removed member, one that has left stays in the host's list with its reason.
    if (const std::string why = versionConflict(ready.software, options_.software); !why.empty())
        return lose(member, MemberState::Left, CloseCode::Removed, why);
    change(member, [&](MemberInfo& info) {
        info.cores = ready.cores;
        info.processor = ready.processor;
        info.gflops = ready.gflops;
        info.peerPort = ready.peerPort;
        info.situation = ready.situation;
        info.offeredAddresses = ready.addresses;
        if (!ready.addresses.empty() && ready.situation.tunnelled) info.address = ready.addresses.front();
        if (info.state == MemberState::Joining) info.state = MemberState::Ready;
    });
}

// Leaving.

void WorkerSessions::ended(MemberId member, const Connection* which, const Connection::Closed& closed) {
    const auto session = sessions_.find(member);
    if (over_ || session == sessions_.end() || session->second.connection.get() != which) return;
    const bool byItself =
        closed.byPeer && (closed.code == CloseCode::Normal || closed.code == CloseCode::GoingAway);
    forget(member, byItself ? MemberState::Left : MemberState::Lost, closed.why);
}

void WorkerSessions::lose(MemberId member, MemberState state, CloseCode code, const std::string& why) {
    const auto session = sessions_.find(member);
    if (session == sessions_.end()) return;
    const auto connection = session->second.connection;
    forget(member, state, why);
    connection->setHandlers({});
    if (code == CloseCode::Removed) connection->send(Outgoing(toText(Removed{why})));
    connection->close(code, why);
}

void WorkerSessions::forget(MemberId member, MemberState state, const std::string& why) {
    const MemberInfo info = directory_.gone(member, state, why);
    sessions_.erase(member);
    log_.say("gone", info.name + ": " + std::string(nameOf(state)) + ", " + why);
    if (handlers_.gone) handlers_.gone(info);
    tell(info);
}

void WorkerSessions::close(CloseCode code, const std::string& why) {
    over_ = true;
    for (auto& [id, session] : sessions_) session.connection->close(code, why);
    directory_.forgetConnections();
    sessions_.clear();
}

// What is published about members.

void WorkerSessions::change(MemberId member, const std::function<void(MemberInfo&)>& how) {
    if (const auto info = directory_.change(member, how)) tell(*info);
}

void WorkerSessions::rename(MemberId member, const std::string& name) {
    const auto info = directory_.rename(member, name);
    if (!info) return;
    if (const auto session = sessions_.find(member); session != sessions_.end())
        session->second.connection->send(Outgoing(toText(Rename{info->name})));
    tell(*info);
}

void WorkerSessions::tell(const MemberInfo& info) {
    rosterChanged_ = true;
    if (handlers_.changed && !over_) handlers_.changed(info);
}

void WorkerSessions::beat() {
    for (auto& [id, session] : sessions_) {
        session.clock.ask();
        if (session.clock.estimate().known()) tellClock(id, session.clock.estimate());
    }
    if (std::exchange(rosterChanged_, false)) tellRoster();
}

void WorkerSessions::tellClock(MemberId member, const ClockEstimate& clock) {
    change(member, [&](MemberInfo& info) {
        info.clockKnown = true;
        info.roundTrip = clock.roundTrip();
        info.clockOffset = clock.offset();
        info.clockUncertainty = clock.uncertainty();
    });
}

void WorkerSessions::tellRoster() {
    Roster roster = directory_.roster();
    if (roster == lastRoster_) return;
    const Outgoing message(toText(roster));
    lastRoster_ = std::move(roster);
    for (auto& [id, session] : sessions_) session.connection->send(message);
}

std::size_t WorkerSessions::waitingBytes() const {
    std::size_t bytes = 0;
    for (const auto& [id, session] : sessions_) bytes += session.connection->waitingBytes();
    return bytes;
}

}  // namespace rondo::net
