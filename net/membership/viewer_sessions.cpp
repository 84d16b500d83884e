#include "net/membership/viewer_sessions.h"

#include <utility>
#include <variant>

#include "net/security/authentication.h"

namespace rondo::net {

namespace {
/// Beyond the flow's own limits: for events that must be sent however long they are.
constexpr std::size_t kSpareOutbox = std::size_t{16} << 20;
}  // namespace

std::shared_ptr<ViewerSessions> ViewerSessions::make(IoThread& io, Options options, RateLimitedLog& log) {
    std::shared_ptr<ViewerSessions> made(new ViewerSessions(io, std::move(options), log));
    made->feed_ = std::make_unique<EventFeed>(made->options_.getsSamples, [&io, weak = std::weak_ptr(made)] {
        if (const auto there = weak.lock()) io.post([there] { there->armFeed(); });
    });
    return made;
}

ViewerSessions::ViewerSessions(IoThread& io, Options options, RateLimitedLog& log)
    : io_(io), options_(std::move(options)), log_(log), feedTimer_(io) {}

ViewerId ViewerSessions::enter(const std::shared_ptr<Connection>& connection, const Hello& hello,
                               const Bytes32& proof) {
    // What was published before now goes to the others only: the new viewer gets it with all that is known so
    // far.
    feed();
    const ViewerId id = next_++;
    connection->setLimits(
        {kMostTextBytesBefore, 0, options_.flow.outbox + options_.flow.waiting + kSpareOutbox});
    connection->keepAlive(options_.heartbeat, options_.silence);
    const std::string name = tidyName(hello.name);
    viewers_.emplace(id, Viewer{connection, name, flowTo(id, connection)});
    Connection::Handlers own;
    own.text = [self = shared_from_this(), id](std::string_view text) { self->received(id, text); };
    own.drained = [self = shared_from_this(), id] {
        if (const auto found = self->viewers_.find(id); found != self->viewers_.end())
            found->second.flow.flush(found->second.connection->waitingBytes());
    };
    own.closed = [self = shared_from_this(), id](const Connection::Closed& closed) {
        if (self->viewers_.erase(id)) self->log_.say("viewer", "a viewer disconnected: " + closed.why);
    };
    connection->setHandlers(std::move(own));
    connection->send(Outgoing(toText(Welcome{proof, 0, name, std::nullopt, options_.software})));
    log_.say("viewer", connection->remoteAddress() + ": " + name + " is watching");
    ViewerFlow& flow = viewers_.at(id).flow;
    for (const EventMessage& message : feed_->greeting()) flow.must(message, 0);
    return id;
}

ViewerFlow ViewerSessions::flowTo(ViewerId id, const std::shared_ptr<Connection>& connection) {
    return {options_.flow, [this, id, weak = std::weak_ptr(connection)](const EventMessage& message) {
                const auto there = weak.lock();
                if (there && there->send(Outgoing(message)) == Connection::Sent::Full)
                    io_.post([self = shared_from_this(), id] { self->tooSlow(id); });
            }};
}

void ViewerSessions::close(CloseCode code, const std::string& why) {
    feed();  // it may hold the end of a run
    over_ = true;
    feedTimer_.cancel();
    for (auto& [id, viewer] : viewers_) viewer.connection->close(code, why);
    viewers_.clear();
}

std::size_t ViewerSessions::waitingBytes() const {
    std::size_t bytes = 0;
    for (const auto& [id, viewer] : viewers_) bytes += viewer.connection->waitingBytes();
    return bytes;
}

void ViewerSessions::received(ViewerId id, std::string_view text) {
    const auto found = viewers_.find(id);
    if (found == viewers_.end()) return;
    Viewer& viewer = found->second;
    const auto message = readControlMessage(text, kMostTextBytesBefore);
    if (!message) return viewer.connection->close(CloseCode::Unreadable, message.error());
    if (const auto* credit = std::get_if<Credit>(&*message)) {
        viewer.flow.credit(credit->bytes);
        viewer.flow.flush(viewer.connection->waitingBytes());
    } else if (const auto* wish = std::get_if<Rename>(&*message)) {
        viewer.name = tidyName(wish->name);
        viewer.connection->send(Outgoing(toText(Rename{viewer.name})));
    } else if (std::holds_alternative<Leave>(*message)) {
        viewer.connection->close(CloseCode::Normal, "left");
    } else {
        viewer.connection->close(CloseCode::OutOfTurn,
                                 "a viewer may not send " + std::string(nameOf(*message)));
    }
}

void ViewerSessions::tooSlow(ViewerId id) {
    const auto viewer = viewers_.find(id);
    if (viewer == viewers_.end()) return;
    viewer->second.connection->close(CloseCode::Overflow, "stopped reading messages");
}

/// At most thirty times a second: events packed together take less space and time than one by one.
void ViewerSessions::armFeed() {
    if (over_ || std::exchange(feedArmed_, true)) return;
    feedTimer_.start(options_.feedInterval, [self = shared_from_this()] {
        self->feedArmed_ = false;
        if (!self->over_) self->feed();
    });
}

void ViewerSessions::feed() {
    try {
        const EventFeed::Blocks taken = feed_->take(!viewers_.empty(), options_.observe);
        for (auto& [id, viewer] : viewers_)
            for (const auto& blocks : taken) {
                viewer.flow.offer(blocks, viewer.connection->waitingBytes());
                if (viewer.flow.tooSlow()) tooSlow(id);
            }
    } catch (const std::exception& error) {
        log_.say("viewers", std::string("events could not be sent to the viewers: ") + error.what());
    }
}

}  // namespace rondo::net
