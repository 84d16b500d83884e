#include "net/membership/host.h"

#include <algorithm>
#include <utility>

#include "net/browser/live_view.h"
#include "net/browser/page_router.h"
#include "net/browser/phone_class.h"
#include "net/control/listener.h"
#include "net/control/outbox.h"
#include "net/control/rate_limited_log.h"
#include "net/membership/authenticator.h"
#include "net/membership/member_registry.h"
#include "net/membership/respondent_sessions.h"
#include "net/membership/viewer_sessions.h"
#include "net/membership/worker_sessions.h"

namespace rondo::net {

struct Host::Impl : std::enable_shared_from_this<Impl> {
    Impl(IoThread& thread, HostOptions o, HostHandlers h)
        : io(thread),
          options(std::move(o)),
          handlers(std::move(h)),
          log([this](const std::string& line) {
              if (handlers.log && !over) handlers.log(line);
          }),
          workers(std::make_shared<WorkerSessions>(
              WorkerSessions::Options{options.mostMembers, options.memberOutbox, options.heartbeat,
                                      options.silence, options.software},
              WorkerSessions::Handlers{handlers.memberChanged, handlers.memberGone, handlers.binaryMessage,
                                       handlers.wanted, handlers.drained, handlers.progressed},
              directory, log)),
          viewers(
              ViewerSessions::make(io,
                                   {options.mostViewers, options.viewer, options.viewersGetSamples,
                                    options.heartbeat, options.silence, options.feedInterval,
                                    options.software, [this](const Event& event) { liveView.add(event); }},
                                   log)),
          phones(std::make_shared<PhoneClass>(handlers.phonesChanged)),
          respondents(std::make_shared<RespondentSessions>(RespondentSessions::Options{
              options.heartbeat, options.silence, options.software, handlers.respondentsChanged,
              handlers.voted, options.browser, phones})),
          router({options.securePage, {options.address, options.advertise}, options.browser.requests}, log),
          heartbeat(io),
          liveTimer(io) {
        router.allow(options.browsers);
    }

    // Start and end.

    HostAddress address() const {
        return {options.address, options.advertise, options.secure, options.securePage};
    }

    Result<HostPlace> start() {
        if (options.secure)
            identity = options.identity ? options.identity : std::make_shared<const Identity>();
        const JoinCode code = options.code ? *options.code : makeJoinCode();
        listener = std::make_unique<Listener>(io, log);
        ListenOptions listen;
        listen.address = options.address;
        listen.port = options.port;
        listen.calledOff = options.calledOff;
        listen.identity = identity.get();
        listen.handshake = options.handshake;
        listen.mostUntrusted = options.mostUntrusted;
        listen.route = [this](const HttpRequest& request, const std::string& from) {
            return router.route(request, networkOf(from));
        };
        const auto port = listener->open(listen, [this](const std::shared_ptr<Connection>& connection) {
            authenticator->receive(connection);
        });
        if (!port) return port.problems();
        startedAt = placeOf(address(), *port, code, identity.get());
        shownPlace = startedAt;
        listensAtOneInterface = handlers.placeChanged && hasListenAddress();
        authenticator = std::make_unique<Authenticator>(
            io,
            Authenticator::Options{startedAt.code, options.firstDelay, options.mostDelay,
                                   [this] { return router.allowed(); }, options.guesses,
                                   [this](const Bytes16& token) {
                                       return directory.ofToken(token) || directory.inRunByToken(token);
                                   },
                                   identity ? std::optional(startedAt.pageCode) : std::nullopt},
            log, [this](std::shared_ptr<Connection> connection, const Hello& hello, const Bytes32& proof) {
                enter(std::move(connection), hello, proof);
            });
        nextBeat();
        nextLiveView();
        return startedAt;
    }

    void nextBeat() {
        heartbeat.start(options.heartbeat, [self = shared_from_this()] {
            if (self->over) return;
            self->workers->beat();
            if (self->handlers.beat) self->handlers.beat();
            if (self->handlers.placeChanged) self->followAddresses();
            self->nextBeat();
        });
    }

    bool hasListenAddress() const { return std::ranges::count(ownAddresses(), options.address) > 0; }

    void followAddresses() {
        HostPlace place = placeOf(address(), startedAt.port, startedAt.code, identity.get());
        if (listensAtOneInterface && !hasListenAddress())
            place.problem = "The class listens only on " + options.address +
                            ", which is no longer an address of this computer.";
        if (place.url == shownPlace.url && place.others == shownPlace.others &&
            place.problem == shownPlace.problem)
            return;
        shownPlace = std::move(place);
        handlers.placeChanged(shownPlace);
    }

    /// An unchanged view is repeated as a heartbeat, because a page can't see WebSocket pings.
    void nextLiveView() {
        liveTimer.start(options.browser.liveInterval, [self = shared_from_this()] {
            if (self->over) return;
            const auto now = std::chrono::steady_clock::now();
            if (self->liveView.takeChanged() || now - self->liveSent >= self->options.browser.heartbeat) {
                self->liveSent = now;
                self->respondents->showToBrowsers(self->liveView.message());
            }
            self->nextLiveView();
        });
    }

    void allowBrowsers(bool allowed) {
        router.allow(allowed);
        if (!allowed) respondents->closeBrowsers(CloseCode::Removed, kBrowsersOff);
    }

    void end() {
        if (over) return;
        const auto [code, why] = dismissed ? std::pair(CloseCode::Normal, "the class is over")
                                           : std::pair(CloseCode::GoingAway, "the host has shut down");
        viewers->close(code, why);
        respondents->showToBrowsers(liveView.message());  // it may hold the end of a run
        respondents->close(code, why);
        over = true;
        heartbeat.cancel();
        liveTimer.cancel();
        if (listener) listener->close();
        authenticator.reset();
        workers->close(code, why);
        listener.reset();
    }

    // Connections that have proved that they know the code.

    void enter(std::shared_ptr<Connection> connection, const Hello& hello, const Bytes32& proof) {
        switch (hello.role) {
            case Role::Worker:
                if (workers->full()) return refuseMore(connection, options.mostMembers, "workers");
                listener->trust(connection);
                return workers->enter(connection, hello, proof);
            case Role::Viewer: {
                if (viewers->full()) return refuseMore(connection, options.mostViewers, "viewers");
                listener->trust(connection);
                const ViewerId viewer = viewers->enter(connection, hello, proof);
                if (handlers.viewerJoined) handlers.viewerJoined(viewer);
                return;
            }
            case Role::Respondent:
                if (respondents->full()) return refuseMore(connection, kMostVotes, "respondents");
                listener->trust(connection);
                return respondents->enter(connection, hello, proof);
            case Role::Browser:
                return enterBrowser(connection, hello, proof);
            case Role::Relay:
                return enterRelay(std::move(connection), hello, proof);
        }
    }

    void refuse(const std::shared_ptr<Connection>& connection, CloseCode code, const std::string& why) {
        log.say("refused", connection->remoteAddress() + ": refused: " + why);
        connection->setHandlers({});
        connection->send(Outgoing(toText(Refused{code, why})));
        connection->close(code, why);
    }
    void refuseMore(const std::shared_ptr<Connection>& connection, std::size_t most, const char* of) {
        refuse(connection, CloseCode::Full,
               std::string("the host is full (") + of + ": at most " + std::to_string(most) + ")");
    }

    void enterBrowser(const std::shared_ptr<Connection>& connection, const Hello& hello,
                      const Bytes32& proof) {
        if (respondents->full()) return refuseMore(connection, kMostVotes, "respondents");
        listener->trust(connection);
        respondents->enter(connection, hello, proof);
        connection->send(liveView.message());
    }

    void enterRelay(std::shared_ptr<Connection> connection, const Hello& hello, const Bytes32& proof) {
        const auto info = hello.token && hello.relay ? directory.inRunByToken(*hello.token) : std::nullopt;
        if (!info || !handlers.relay)
            return refuse(connection, CloseCode::OutOfTurn, "a relay needs the token of a rank in a run");
        listener->trust(connection);
        connection->setLimits({0, WorkerSessions::kMostBody + FrameHeader::kBytes, options.memberOutbox});
        // No heartbeat, since a rank that computes reads nothing. The connection lasts as long as its member
        // does.
        connection->setHandlers({});
        connection->send(
            Outgoing(toText(Welcome{proof, info->member, info->name, std::nullopt, options.software})));
        handlers.relay({info->member, info->rank, *hello.relay, std::move(connection)});
    }

    /// Any thread.
    Connection::Sent send(MemberId member, Outgoing message) {
        const auto connection = directory.connection(member);
        if (!connection) return Connection::Sent::Closed;
        const auto sent = connection->send(std::move(message));
        if (sent == Connection::Sent::Full)
            io.post([self = shared_from_this(), member] {
                self->workers->lose(member, MemberState::Lost, CloseCode::Overflow,
                                    "stopped reading messages");
            });
        return sent;
    }

    IoThread& io;
    const HostOptions options;
    const HostHandlers handlers;
    RateLimitedLog log;
    MemberDirectory directory;
    const std::shared_ptr<WorkerSessions> workers;
    const std::shared_ptr<ViewerSessions> viewers;
    const std::shared_ptr<PhoneClass> phones;
    const std::shared_ptr<RespondentSessions> respondents;
    std::shared_ptr<const Identity> identity;  ///< null: not encrypted
    std::unique_ptr<Authenticator> authenticator;
    std::unique_ptr<Listener> listener;
    PageRouter router;
    LiveView liveView;
    Timer heartbeat, liveTimer;
    std::chrono::steady_clock::time_point liveSent;
    HostPlace startedAt;  ///< doesn't change once it has started
    HostPlace shownPlace;
    bool listensAtOneInterface = false;
    bool dismissed = false;  ///< members need not dial again
    bool over = false;
};

Host::Host(IoThread& io, HostOptions options, HostHandlers handlers)
    : impl_(std::make_shared<Impl>(io, std::move(options), std::move(handlers))) {}

Host::~Host() {
    impl_->io.perform([this] { impl_->end(); });
}

void Host::dismiss() {
    impl_->io.perform([this] { impl_->dismissed = true; });
}

Result<HostPlace> Host::start() {
    std::optional<Result<HostPlace>> place;
    impl_->io.perform([&] { place.emplace(impl_->start()); });
    return std::move(*place);
}

std::vector<MemberInfo> Host::roster() const {
    return impl_->directory.all();
}

std::int64_t Host::binaryBytes(MemberId member) const {
    const auto connection = impl_->directory.connection(member);
    return connection ? connection->binaryBytes() : 0;
}

HostFigures Host::figures() const {
    HostFigures figures;
    impl_->io.perform([&] {
        const Impl& in = *impl_;
        if (!in.listener || !in.authenticator) return;  // it doesn't listen
        figures.untrusted = in.listener->untrusted();
        figures.mostUntrusted = in.listener->mostUntrusted();
        figures.accepted = in.listener->accepted();
        figures.refused = in.authenticator->refused();
        figures.members = in.workers->size();
        figures.viewers = in.viewers->size();
        figures.waitingBytes = in.workers->waitingBytes() + in.viewers->waitingBytes();
        figures.logLinesLeftOut = in.log.leftOut();
    });
    return figures;
}

Connection::Sent Host::send(MemberId member, Outgoing message) {
    return impl_->send(member, std::move(message));
}

Connection::Sent Host::send(MemberId member, const FrameHeader& header, std::span<const std::byte> body) {
    return send(member, Outgoing(header, body));
}

Connection::Sent Host::send(MemberId member, const ControlMessage& message) {
    return send(member, Outgoing(toText(message)));
}

void Host::limitMessages(std::size_t bytes) {
    impl_->io.post([in = impl_, bytes] { in->workers->limitMessages(bytes); });
}

void Host::setRank(MemberId member, std::optional<Rank> rank, std::string detail) {
    impl_->io.post([in = impl_, member, rank, detail = std::move(detail)] {
        in->workers->change(member, [&](MemberInfo& info) {
            if (!info.present()) return;
            info.rank = rank.value_or(Rank{kNone});
            if (rank)
                info.state = MemberState::Training;
            else if (info.state == MemberState::Training)
                info.state = MemberState::Ready;
            info.detail = detail;
        });
    });
}

void Host::setDetail(MemberId member, std::string detail) {
    impl_->io.post([in = impl_, member, detail = std::move(detail)] {
        in->workers->change(member, [&](MemberInfo& info) {
            if (info.present()) info.detail = detail;
        });
    });
}

void Host::rename(MemberId member, std::string name) {
    impl_->io.post([in = impl_, member, name = std::move(name)] { in->workers->rename(member, name); });
}

void Host::remove(MemberId member, std::string why) {
    impl_->io.post([in = impl_, member, why = std::move(why)] {
        in->workers->lose(member, MemberState::Removed, CloseCode::Removed, why);
    });
}

RelayAccess Host::relayFor(MemberId member, Rank rank) {
    const HostPlace& place = impl_->startedAt;
    RelayAccess access;
    access.host = {secure(), impl_->address().fromHere(), place.port};
    access.secret = place.code.secret;
    access.certificate.whole = place.fingerprint;
    access.token = impl_->directory.addOwnRank(member, rank);
    return access;
}

void Host::setProbeRanks(std::vector<MemberId> members) {
    impl_->directory.setProbeRanks(std::move(members));
}

bool Host::secure() const {
    return impl_->options.secure;
}

const std::string& Host::listensAt() const {
    return impl_->options.address;
}

void Host::showPoll(Poll poll) {
    impl_->io.post([in = impl_, poll = std::move(poll)] { in->respondents->show(poll); });
}

void Host::allowBrowsers(bool allowed) {
    impl_->io.post([in = impl_, allowed] { in->allowBrowsers(allowed); });
}

PhoneClass& Host::phones() {
    return *impl_->phones;
}

EventSink& Host::viewers() {
    return impl_->viewers->sink();
}

}  // namespace rondo::net
