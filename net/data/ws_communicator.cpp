#include "net/data/ws_communicator.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstring>
#include <limits>
#include <stdexcept>
#include <thread>
#include <utility>

#include "engine/base/pulse.h"
#include "engine/base/timeouts.h"

namespace rondo::net {

namespace {

/// After a message the thread polls for this long before it sleeps: within an exchange the next message comes
/// soon, and waking up would take longer. Other threads can use the core meanwhile.
constexpr std::chrono::microseconds kPolls{50};
/// How often the state of the links is looked at, since changes aren't reported.
constexpr std::chrono::milliseconds kLinkCheck{50};
/// Messages that are read in a row before the io_context runs.
constexpr std::uint64_t kMostReads = 16;

}  // namespace

WsCommunicator::WsCommunicator(Options options)
    : options_(std::move(options)),
      work_(asio::make_work_guard(context_)),
      peers_(static_cast<std::size_t>(options_.worldSize)),
      inbox_(options_.worldSize),
      modelTimer_(context_),
      monitorTimer_(context_) {
    if (options_.shaper) modelled_.emplace(options_.shaper);
    monitorLinks();
}

WsCommunicator::~WsCommunicator() {
    options_.monitor->close();
}

void WsCommunicator::add(const std::vector<Rank>& ranks, bool dialled,
                         std::unique_ptr<WebSocket> connection) {
    PeerConnection::Options options{options_.rank, options_.generation, options_.lane, dialled,
                                    options_.limits};
    if (LinkMonitor::Link& monitored = link(ranks.front()); monitored.countsArrivals)
        options.awaitedBytes = &monitored.awaitedBytes;
    connections_.push_back(std::make_unique<PeerConnection>(std::move(connection), context_, *this, options));
    for (const Rank rank : ranks) peer(rank).connection = connections_.back().get();
}

void WsCommunicator::perform(std::function<void()> work) {
    asio::post(context_, std::move(work));
}

// Waiting.

void WsCommunicator::requireConnection(Rank other) {
    if (peer(other).connection || other == options_.rank || !options_.deferred) return;
    options_.deferred->connect(other, options_.lane);
    runUntil([&] { return peer(other).connection || cancelled(); },
             deadlineOfCall().value_or(std::chrono::steady_clock::now() + timeouts().noProgress));
    if (!peer(other).connection)
        throwAfterWithdrawal(CommError::Kind::Deadline, options_.deferred->whyUnconnected());
}

bool WsCommunicator::readConnections() {
    bool any = false;
    for (const auto& connection : connections_)
        if (connection->mayHaveMore()) {
            connection->readOn();
            any = true;
        }
    return any;
}

bool WsCommunicator::mustPoll() {
    // With modelled links all messages are needed, since they arrive in the order of their departures. Sends
    // must go on. And a peer that sends a lot must not keep the others waiting.
    const bool must =
        modelsLinks() || turn_ - polledAt_ >= kMostReads ||
        std::any_of(connections_.begin(), connections_.end(), [](const auto& c) { return !c->idle(); });
    if (must) polledAt_ = turn_;
    return must;
}

bool WsCommunicator::runUntil(FunctionRef<bool()> isDone, std::optional<Time> until,
                              std::optional<Nanoseconds> wakeAt) {
    using Clock = std::chrono::steady_clock;
    const auto done = [&] {
        if (modelsLinks()) takeModelled(wakeAt);
        return isDone();
    };
    if (done()) return true;
    const auto waiting = Pulse::waiting();
    for (;;) {
        ++turn_;
        if (readConnections()) {
            if (mustPoll()) context_.poll();
            busyAt_ = Clock::now();
            if (done()) return true;
            if (until && busyAt_ >= *until) return false;
            continue;
        }
        const Time now = Clock::now();
        if (now < busyAt_ + kPolls && (!until || now < *until)) {
            if (context_.poll() == 0) {
                std::this_thread::yield();
            } else {
                busyAt_ = now;
                if (done()) return true;
            }
            continue;
        }
        const bool checksLinks = options_.shaper && options_.shaper->watches();
        const Time check = checksLinks ? Clock::now() + kLinkCheck : Time::max();
        if (until && *until <= check) {
            if (context_.run_one_until(*until) == 0) return done();
        } else if (checksLinks) {
            context_.run_one_until(check);
        } else {
            context_.run_one();
        }
        busyAt_ = Clock::now();
        if (done()) return true;
    }
}

void WsCommunicator::takeModelled(std::optional<Nanoseconds> alsoAt) {
    if (sharesFairly()) {
        // Any unread frame may delay a message that is already here.
        context_.poll();
        while (readConnections()) {
        }
    }
    const Nanoseconds now = options_.now();
    std::erase_if(held_, [&](const Held& held) {
        if (held.until > now) return false;
        post(*held.message);
        return true;
    });
    modelled_->release(now, [&](ReceivedMessage message) {
        Peer& sender = peer(Rank{message.header.from});
        const Nanoseconds begin(message.header.begin);
        if (begin > sender.arrivingUntil) sender.arrivingFrom = begin;
        sender.arrivingUntil = message.at;
        message.turn = ++turn_;
        inbox_.put(std::move(message));
    });
    auto next = modelled_->next();
    const auto wakeAt = [&](Nanoseconds time) {
        if (time > now && (!next || time < *next)) next = time;
    };
    if (alsoAt) wakeAt(*alsoAt);
    if (sharesFairly()) {
        for (PendingSend* message : sends_) hasLeft(*message);
        announceDelays();
        for (const PendingSend* message : sends_) wakeAt(message->freed);
    }
    if (!next) return;
    // The timer may expire early if run time stands still meanwhile; then it is set again.
    const Time at = std::chrono::steady_clock::now() + realTimeOf(*next - now, options_.slowMotion);
    if (modelTimer_.expiry() <= at && modelTimer_.expiry() > std::chrono::steady_clock::now()) return;
    modelTimer_.expires_at(at);
    modelTimer_.async_wait([](const boost::system::error_code&) {});
}

void WsCommunicator::monitorLinks() {
    for (Rank rank{0}; rank.value < options_.worldSize; ++rank.value) {
        const PeerConnection* connection = peer(rank).connection;
        if (!connection || !connection->open()) continue;
        link(rank).bytes = connection->receivedBytes();
        link(rank).reading = !connection->paused();
        link(rank).writing = !connection->idle();
    }
    monitorTimer_.expires_after(std::chrono::milliseconds(200));
    monitorTimer_.async_wait([this](const boost::system::error_code& error) {
        if (!error) monitorLinks();
    });
}

std::optional<WsCommunicator::Time> WsCommunicator::deadlineOfCall() const {
    if (!deadline_) return std::nullopt;
    return std::chrono::steady_clock::now() + *deadline_;
}

void WsCommunicator::cancel(const std::string& why) {
    {
        const std::lock_guard lock(cancelMutex_);
        if (!cancelled()) cancelWhy_ = why;
    }
    options_.monitor->close();
    cancelled_.store(true, std::memory_order_release);
    asio::post(context_, [] {});
}

void WsCommunicator::throwIfCancelled() {
    if (!cancelled()) return;
    withdrawAll();
    const std::lock_guard lock(cancelMutex_);
    throw CommError(CommError::Kind::Cancelled, cancelWhy_);
}

void WsCommunicator::throwAfterWithdrawal(CommError::Kind kind, const std::string& what) {
    throwIfCancelled();
    withdrawAll();
    throw CommError(kind, what);
}

/// The caller's memory isn't used any more once its call has thrown.
void WsCommunicator::withdrawAll() {
    for (PendingSend* message : std::exchange(sends_, {})) {
        using State = PendingSend::State;
        message->abandoned = true;
        if (message->state == State::Writing) link(message->to).closed = true;
        if (message->state == State::Done || message->state == State::Failed)
            freeSends_.push_back(message);
        else
            peer(message->to).connection->withdraw(*message);
    }
    held_.clear();
    buffered_.clear();
}

// Sending.

PendingSend& WsCommunicator::newSend() {
    PendingSend* message;
    if (freeSends_.empty()) {
        message = &allSends_.emplace_back();
    } else {
        message = freeSends_.back();
        freeSends_.pop_back();
    }
    message->abandoned = false;
    message->freed = Nanoseconds{0};
    message->shared.reset();
    message->state = PendingSend::State::Waiting;
    return *message;
}

FrameHeader WsCommunicator::headerFor(Rank to, const Parcel& parcel) const {
    // Control traffic needs no number of bytes, since it isn't counted.
    const std::int64_t payload =
        parcel.bytes.empty() ? parcel.payloadBytes : static_cast<std::int64_t>(parcel.bytes.size());
    if (parcel.payloadBytes != payload && parcel.traffic == Traffic::Data)
        throw std::invalid_argument("a message's size differs from its declared payload");
    FrameHeader header;
    header.communicationLane = options_.lane == Lane::Communication;
    header.control = parcel.traffic == Traffic::Control;
    header.counted = parcel.bytes.empty() && parcel.payloadBytes > 0;
    header.carries = static_cast<std::uint8_t>(parcel.carries);
    header.generation = options_.generation;
    header.from = options_.rank.value;
    header.to = to.value;
    header.tag = parcel.tag;
    header.bucket = parcel.bucket;
    header.chunk = parcel.chunk;
    header.microBatch = parcel.microBatch;
    header.payloadBytes = static_cast<std::uint64_t>(payload);
    header.begin = options_.now().count();
    return header;
}

SendTicket WsCommunicator::beginSend(Rank to, const Parcel& parcel) {
    throwIfCancelled();
    if (to.value < 0 || to.value >= options_.worldSize)
        throw std::invalid_argument("there is no rank " + std::to_string(to.value));
    requireConnection(to);
    FrameHeader header = headerFor(to, parcel);
    Nanoseconds freed{0};
    std::shared_ptr<TransferTimes> shared;
    bool lost = false;
    if (modelsLinks() && parcel.traffic == Traffic::Data && to != options_.rank) {
        const auto departure = options_.shaper->depart(to, static_cast<std::int64_t>(header.payloadBytes),
                                                       Nanoseconds(header.begin));
        header.begin = departure.begin.count();
        freed = departure.freed;
        shared = departure.shared;
        lost = departure.lost;
        if (!lost) transfers_.sent(departure.begin, freed, to);
        if (lost) peer(to).why = kLinkCut;
        if (shared && !mustWaitForLink(to, departure.begin)) reportArrivals(to);
    }
    PendingSend& message = newSend();
    message.freed = freed;
    if (shared) message.number = peer(to).sharedSends++;
    message.shared = std::move(shared);
    message.header = encode(header);
    message.body = parcel.bytes;
    message.to = to;
    message.id = ++lastTicket_;
    sends_.push_back(&message);
    const auto body = static_cast<std::int64_t>(parcel.bytes.size());
    const bool toSelf = to == options_.rank;
    if (parcel.traffic == Traffic::Data)
        meter.count(to, parcel.payloadBytes, toSelf ? body : peer(to).connection->wireBytes(body));
    const Nanoseconds begin(header.begin);
    if (toSelf) {
        sendToSelf(header, parcel.bytes);
        message.state = PendingSend::State::Done;
    } else if (lost) {
        message.state = PendingSend::State::Failed;
    } else if (mustWaitForLink(to, begin)) {
        held_.push_back({begin, &message});
    } else {
        post(message);
    }
    if (message.shared) announceDelays();
    return {message.id};
}

bool WsCommunicator::hasLeft(PendingSend& message) const {
    if (message.freed.count() == 0) return true;
    const Nanoseconds now = options_.now();
    if (message.shared && message.shared->update(now)) message.freed = message.shared->end;
    return now >= message.freed;
}

void WsCommunicator::announceDelays() {
    constexpr Nanoseconds kRounding{10};
    for (PendingSend* message : sends_) {
        if (!message->shared || std::ranges::count(held_, message, &Held::message) > 0) continue;
        const Nanoseconds end = message->shared->end;
        if (end <= message->freed + kRounding) continue;
        message->freed = end;
        if (peer(message->to).gone) continue;
        forgetWhenSent(postNote(message->to, kMessagePostponed, message->number, end));
    }
}

void WsCommunicator::reportArrivals(Rank to) {
    using std::chrono::microseconds;
    constexpr microseconds kMinDuration{200}, kMaxDuration{std::numeric_limits<std::uint32_t>::max()};
    const Nanoseconds begin = std::exchange(peer(to).arrivingFrom, {}),
                      end = std::exchange(peer(to).arrivingUntil, {});
    const auto duration = std::min(std::chrono::ceil<microseconds>(end - begin), kMaxDuration);
    if (duration < kMinDuration || peer(to).gone) return;
    forgetWhenSent(postNote(to, kMessagesArrived, static_cast<std::uint32_t>(duration.count()), end));
}

void WsCommunicator::forgetWhenSent(PendingSend& note) {
    if (note.state == PendingSend::State::Done || note.state == PendingSend::State::Failed)
        freeSends_.push_back(&note);
    else
        note.abandoned = true;
}

PendingSend& WsCommunicator::postNote(Rank to, std::uint8_t carries, std::uint32_t tag, Nanoseconds time) {
    FrameHeader header;
    header.communicationLane = options_.lane == Lane::Communication;
    header.control = true;
    header.carries = carries;
    header.generation = options_.generation;
    header.from = options_.rank.value;
    header.to = to.value;
    header.tag = tag;
    header.begin = time.count();
    PendingSend& message = newSend();
    message.header = encode(header);
    message.body = {};
    message.to = to;
    post(message);
    return message;
}

/// While a link is cut, messages wait here: the other end may not know of the cut.
bool WsCommunicator::mustWaitForLink(Rank to, Nanoseconds begin) const {
    if (!modelsLinks() || !options_.shaper->damaged()) return false;
    return begin > options_.now() ||
           std::any_of(held_.begin(), held_.end(), [&](const Held& held) { return held.message->to == to; });
}

void WsCommunicator::post(PendingSend& message) {
    Peer& to = peer(message.to);
    if (to.gone)
        message.state = PendingSend::State::Failed;
    else
        to.connection->send(message);
}

void WsCommunicator::sendToSelf(const FrameHeader& header, ReceivedBytes body) {
    ReceivedMessage message{header, pool_.take(body.size())};
    if (!body.empty()) std::memcpy(message.body.bytes().data(), body.data(), body.size());
    message.at = options_.now();
    message.turn = ++turn_;
    inbox_.put(std::move(message));
}

void WsCommunicator::finishSend(SendTicket ticket) {
    const auto place =
        std::find_if(sends_.begin(), sends_.end(), [&](const PendingSend* m) { return m->id == ticket.id; });
    if (place == sends_.end()) return;
    PendingSend& message = **place;
    using State = PendingSend::State;
    const auto over = [&] {
        return message.state == State::Failed || (message.state == State::Done && hasLeft(message));
    };
    if (!over())
        runUntil([&] { return over() || cancelled() || peer(message.to).settled; }, deadlineOfCall(),
                 message.freed);
    if (message.state != State::Done) {
        const Peer& to = peer(message.to);
        const bool gone = to.gone || message.state == State::Failed;
        const std::string what = "rank " + std::to_string(message.to.value) + " did not receive from rank " +
                                 std::to_string(options_.rank.value);
        if (gone)
            throwAfterWithdrawal(CommError::Kind::PeerGone,
                                 what + ": " + (to.why.empty() ? "connection lost" : to.why));
        throwAfterWithdrawal(CommError::Kind::Deadline, what + " before the deadline");
    }
    std::erase(sends_, &message);
    freeSends_.push_back(&message);
}

void WsCommunicator::sendBuffered(Rank to, const Parcel& parcel) {
    constexpr std::size_t kMaxBufferedBytes = std::size_t{256} << 20;
    std::size_t bytes = parcel.bytes.size();
    for (std::size_t i = buffered_.size(); i-- > 0;) {
        PendingSend& earlier = *buffered_[i].message;
        const bool isOver =
            earlier.state == PendingSend::State::Done && (!earlier.shared || hasLeft(earlier));
        if (isOver || earlier.state == PendingSend::State::Failed)
            finishBuffered(i);
        else
            bytes += earlier.body.size();
    }
    if ((modelsLinks() && !sharesFairly()) || bytes > kMaxBufferedBytes) return send(*this, to, parcel);
    if (std::exchange(hasRequest_, false) && sharesFairly()) awaitSpareBandwidth();
    MessageBuffer copy = pool_.take(parcel.bytes.size());
    std::ranges::copy(parcel.bytes, copy.bytes().begin());
    Parcel copied = parcel;
    copied.bytes = copy.bytes();
    beginSend(to, copied);
    buffered_.push_back({sends_.back(), std::move(copy)});
}

void WsCommunicator::awaitSpareBandwidth() {
    std::vector<Rank> receivers(buffered_.size());
    std::ranges::transform(buffered_, receivers.begin(), [](const Buffered& one) { return one.message->to; });
    if (const auto reply = options_.shaper->model().replyToAwait(options_.rank, receivers))
        finishBuffered(*reply);
}

void WsCommunicator::finishBuffered(std::size_t index) {
    finishSend({buffered_[index].message->id});
    pool_.giveBack(std::move(buffered_[index].copy));
    buffered_.erase(buffered_.begin() + static_cast<std::ptrdiff_t>(index));
}

void WsCommunicator::flushSends() {
    while (!buffered_.empty()) finishBuffered(buffered_.size() - 1);
}

void WsCommunicator::settle() {
    using State = PendingSend::State;
    const auto settled = [&] {
        return std::all_of(sends_.begin(), sends_.end(), [&](const PendingSend* message) {
            return message->state == State::Done || message->state == State::Failed ||
                   peer(message->to).settled;
        });
    };
    if (!settled()) runUntil([&] { return settled() || cancelled(); }, std::nullopt);
}

void WsCommunicator::released(PendingSend& message) {
    if (message.state == PendingSend::State::Done) ++link(message.to).sent;
    if (transfers_.isOpen()) lastWritten_ = options_.now();
    if (message.abandoned) freeSends_.push_back(&message);
}

// The end.

void WsCommunicator::sendEnd() {
    context_.poll();  // a peer may have connected since the last call
    std::vector<PendingSend*> last;
    for (int rank = 0; rank < options_.worldSize; ++rank) {
        const Rank to{rank};
        if (to == options_.rank || !peer(to).connection || peer(to).gone) continue;
        last.push_back(&postNote(to, kRankHasEnded));
    }
    // A peer that doesn't read notices the end when its connection closes.
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    for (const PendingSend* message : last)
        runUntil(
            [&] {
                return message->state == PendingSend::State::Done ||
                       message->state == PendingSend::State::Failed || peer(message->to).settled;
            },
            until);
}

void WsCommunicator::drain(Time until) {
    const auto drained = [&] {
        return std::all_of(connections_.begin(), connections_.end(),
                           [](const auto& c) { return c->drained(); });
    };
    while (!drained() && std::chrono::steady_clock::now() < until) {
        readConnections();
        context_.run_for(std::chrono::milliseconds(1));
    }
}

}  // namespace rondo::net
