#include "net/membership/relay.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "engine/base/clock.h"

namespace rondo::net {

namespace {

constexpr std::size_t kMostMessage = (std::size_t{1} << 30) + FrameHeader::kBytes;

/// One of a pair's two connections.
struct End {
    MemberId member = 0;
    std::shared_ptr<Connection> connection;
    std::optional<Connection::Closed>
        over;  ///< how it was closed; the other end follows when it has got everything
    // Of the message that is arriving from this end.
    std::size_t partialBytes = 0;
    Nanoseconds partialAt{0};
    std::vector<TransferSlice> arrivals = {};

    /// `bytes` of that message have arrived so far.
    void countArrival(std::size_t bytes) {
        constexpr std::size_t kMaxSlices = 100;
        if (bytes == partialBytes) return;
        const Nanoseconds now = steadyNow();
        const auto waited =
            std::chrono::ceil<std::chrono::microseconds>(now - std::exchange(partialAt, now)).count();
        const std::size_t before = std::exchange(partialBytes, bytes);
        if (before == 0 || waited == 0) return;
        if (arrivals.size() > kMaxSlices) arrivals.clear();  // nobody takes them
        if (arrivals.empty() || arrivals.back().slice != now / kTransferSlice)
            arrivals.push_back({.slice = now / kTransferSlice, .counts = {}});
        const auto more = static_cast<std::int64_t>(bytes - before);
        arrivals.back().counts += {more, waited, more, waited};
    }
};

/// Why the message doesn't belong on this connection; empty: it does.
std::string complaint(const FrameHeader& header, const RelayPart& part, Rank from) {
    if (header.kind != FrameHeader::Kind::Data) return "a message that isn't data";
    if (header.generation != part.generation) return "a message of another generation";
    if (header.communicationLane != (part.lane == Lane::Communication)) return "a message for another lane";
    if (header.from != from.value) return "a message from rank " + std::to_string(header.from);
    if (header.to != part.peer.value) return "a message for rank " + std::to_string(header.to);
    return {};
}

}  // namespace

struct Relay::Impl : std::enable_shared_from_this<Impl> {
    Impl(IoThread& thread, Options o, Tell t) : io(thread), options(o), tell(std::move(t)) {}

    /// Generation, lower rank, higher rank, lane.
    using Key = std::tuple<std::uint32_t, std::int32_t, std::int32_t, Lane>;
    struct Link {
        Link(Key k, IoThread& io) : key(k), timer(io) {}
        const Key key;
        std::array<std::optional<End>, 2> ends;  ///< of the lower rank, of the higher
        Timer timer;                             ///< until the second one must have come
        bool whole() const { return ends[0] && ends[1]; }
        Rank rank(std::size_t which) const { return Rank{which == 0 ? std::get<1>(key) : std::get<2>(key)}; }
        RelayPart part(std::size_t which) const {
            return {std::get<0>(key), rank(1 - which), std::get<3>(key)};
        }
    };
    using LinkPtr = std::shared_ptr<Link>;

    // Pairing.

    void take(RelayRequest request) {
        if (over) return request.connection->close(CloseCode::GoingAway, "the host has shut down");
        if (request.part.peer == request.rank || request.part.peer.value < 0)
            return request.connection->close(CloseCode::OutOfTurn, "a relay needs another rank as its peer");
        const auto [low, high] = std::minmax(request.rank.value, request.part.peer.value);
        const Key key{request.part.generation, low, high, request.part.lane};
        const std::size_t which = request.rank.value == low ? 0 : 1;
        // A rank that comes again has lost its connection, even if that isn't known here yet.
        if (const auto known = links.find(key); known != links.end() && known->second->ends[which]) {
            const LinkPtr old = known->second;
            forget(old);
            old->ends[which]->connection->close(CloseCode::Replaced, "its rank has opened another relay");
        }
        if (!links.count(key) && links.size() >= options.mostLinks)
            return request.connection->close(CloseCode::Full, "too many relays");
        LinkPtr& there = links[key];
        if (!there) there = std::make_shared<Link>(key, io);
        const LinkPtr link = there;
        link->ends[which] = End{request.member, request.connection, std::nullopt};
        // Until the other rank comes, no message is allowed. The connection isn't paused, so that its end is
        // noticed.
        request.connection->setLimits({0, 0, kMostMessage + options.ahead});
        Connection::Handlers handlers;
        handlers.binary = [self = shared_from_this(), link, which](std::span<const std::byte> bytes) {
            self->carry(link, which, bytes);
        };
        handlers.partial = [link, which](std::size_t bytes) { link->ends[which]->countArrival(bytes); };
        handlers.drained = [self = shared_from_this(), link, which] { self->drained(link, which); };
        handlers.closed = [self = shared_from_this(), link, which](const Connection::Closed& closed) {
            self->closed(link, which, closed);
        };
        request.connection->setHandlers(std::move(handlers));
        if (link->whole()) return begin(*link);
        waitForOther(link, which);
        if (tell) tell(request.part.peer, Relayed{request.part.generation, request.rank, request.part.lane});
    }

    void waitForOther(const LinkPtr& link, std::size_t which) {
        link->timer.start(options.patience, [self = shared_from_this(), link, which] {
            if (link->whole() || !link->ends[which]) return;
            self->forget(link);
            link->ends[which]->connection->close(
                CloseCode::NotReachable,
                "rank " + std::to_string(link->rank(1 - which).value) + " did not connect to the relay");
        });
    }

    void begin(Link& link) {
        link.timer.cancel();
        for (std::size_t which = 0; which < 2; ++which) {
            const RelayPart part = link.part(which);
            Connection& connection = *link.ends[which]->connection;
            connection.setLimits({0, kMostMessage, kMostMessage + options.ahead});
            connection.send(Outgoing(toText(Relayed{part.generation, part.peer, part.lane})));
        }
    }

    // Carrying.

    void carry(const LinkPtr& link, std::size_t which, std::span<const std::byte> bytes) {
        Connection& from = *link->ends[which]->connection;
        if (!link->whole()) return from.close(CloseCode::OutOfTurn, "sent data before its peer connected");
        link->ends[which]->countArrival(bytes.size());
        link->ends[which]->partialBytes = 0;
        const auto frame = readFrame(bytes);
        if (!frame) return from.close(CloseCode::Unreadable, frame.error());
        const std::string bad = complaint(frame->header, link->part(which), link->rank(which));
        if (!bad.empty()) return from.close(CloseCode::OutOfTurn, bad);
        End& to = *link->ends[1 - which];
        if (to.over) return;
        to.connection->send(Outgoing(std::vector<std::byte>(bytes.begin(), bytes.end())));
        forwarded += std::ssize(bytes);
        maxQueue = std::max(maxQueue, to.connection->waitingBytes());
        if (to.connection->waitingBytes() > options.ahead) from.pause();
    }

    void drained(const LinkPtr& link, std::size_t which) {
        if (!link->whole()) return;
        End& other = *link->ends[1 - which];
        if (other.over)
            link->ends[which]->connection->close(other.over->code, other.over->why);
        else
            other.connection->resume();
    }

    // Closing.

    void closed(const LinkPtr& link, std::size_t which, const Connection::Closed& closed) {
        forget(link);
        if (!link->ends[which] || !link->whole()) return;
        link->ends[which]->over = closed;
        End& other = *link->ends[1 - which];
        if (other.over) return;
        // The other end is closed once it has got everything that was sent before.
        if (other.connection->waitingBytes() == 0) return other.connection->close(closed.code, closed.why);
        other.connection->resume();  // so that it is noticed if that end closes too
    }

    void forget(LinkPtr link) {
        link->timer.cancel();
        if (const auto known = links.find(link->key); known != links.end() && known->second == link) {
            links.erase(known);
            leaving.push_back(link);
        }
        std::erase_if(leaving, [](const std::weak_ptr<Link>& one) { return one.expired(); });
    }

    void memberGone(MemberId member) {
        const auto watch = [&](Link& link) {
            for (auto& end : link.ends)
                if (end && end->member == member && !end->over)
                    end->connection->keepAlive(options.silence / 4, options.silence);
        };
        for (const auto& [key, link] : links) watch(*link);
        for (const auto& weak : leaving)
            if (const LinkPtr link = weak.lock()) watch(*link);
    }

    void end() {
        if (std::exchange(over, true)) return;
        tell = {};
        for (const auto& [key, link] : std::exchange(links, {})) {
            link->timer.cancel();
            for (auto& end : link->ends)
                if (end) end->connection->close(CloseCode::GoingAway, "the host has shut down");
        }
        for (const auto& weak : std::exchange(leaving, {}))
            if (const LinkPtr link = weak.lock())
                for (auto& end : link->ends)
                    if (end && !end->over)
                        end->connection->close(CloseCode::GoingAway, "the host has shut down");
    }

    IoThread& io;
    const Options options;
    Tell tell;
    std::map<Key, LinkPtr> links;
    std::vector<std::weak_ptr<Link>> leaving;  ///< one end is closed, the other still gets messages
    std::size_t maxQueue = 0;
    std::int64_t forwarded = 0;
    bool over = false;
};

Relay::Relay(IoThread& io, Options options, Tell tell)
    : impl_(std::make_shared<Impl>(io, options, std::move(tell))) {}

Relay::~Relay() {
    impl_->io.perform([this] { impl_->end(); });
}

void Relay::take(RelayRequest request) {
    impl_->io.post([in = impl_, request = std::move(request)]() mutable { in->take(std::move(request)); });
}

void Relay::memberGone(MemberId member) {
    impl_->io.post([in = impl_, member] { in->memberGone(member); });
}

std::int64_t Relay::bytesFrom(Rank rank, const RelayPart& part) const {
    const auto [low, high] = std::minmax(rank.value, part.peer.value);
    const auto link = impl_->links.find({part.generation, low, high, part.lane});
    if (link == impl_->links.end() || !link->second->whole()) return 0;
    return link->second->ends[rank.value == low ? 0 : 1]->connection->binaryBytes();
}

std::vector<TransferSlice> Relay::takeArrivals(std::uint32_t generation) const {
    const std::int64_t present = steadyNow() / kTransferSlice;
    std::vector<TransferSlice> all;
    for (const auto& [key, link] : impl_->links) {
        if (std::get<0>(key) != generation || !link->whole()) continue;
        for (const std::size_t which : {0U, 1U})
            for (TransferSlice& one : std::exchange(link->ends[which]->arrivals, {})) {
                one.from = link->rank(which).value;
                one.to = link->rank(1 - which).value;
                (one.slice < present ? all : link->ends[which]->arrivals).push_back(one);
            }
    }
    return all;
}

Relay::Figures Relay::figures() const {
    Figures figures;
    impl_->io.perform([&] {
        for (const auto& [key, link] : impl_->links) ++(link->whole() ? figures.pairs : figures.waiting);
        figures.mostWaitingBytes = impl_->maxQueue;
        figures.bytes = impl_->forwarded;
    });
    return figures;
}

}  // namespace rondo::net
