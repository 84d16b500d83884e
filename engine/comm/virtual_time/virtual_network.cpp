#include "engine/comm/virtual_time/virtual_network.h"

#include <algorithm>
#include <cstring>
#include <deque>
#include <numeric>
#include <set>
#include <unordered_map>
#include <utility>

#include "engine/base/scope_exit.h"
#include "engine/comm/communicator.h"
#include "engine/comm/transfer_log.h"
#include "engine/comm/virtual_time/flow_connections.h"
#include "engine/comm/virtual_time/ring_times.h"
#include "engine/comm/virtual_time/wire_time.h"

namespace rondo {

class VirtualCommunicator final : public Communicator,
                                  public LogsTransfers,
                                  public ComputesRings,
                                  private Scheduler::Target {
  public:
    VirtualCommunicator(VirtualNetwork& network, Rank rank, int worldSize, Lane lane)
        : network_(network), rank_(rank), worldSize_(worldSize), lane_(lane) {}

    Rank rank() const override { return rank_; }
    int worldSize() const override { return worldSize_; }
    void setDeadline(std::optional<std::chrono::nanoseconds> deadline) override { deadline_ = deadline; }

    TransferLog& openTransferLog(Picoseconds now) override {
        transfers_.open(now, TransferLog::Unreported::Waiting);
        openedAt_ = now;
        // Earlier messages may still be leaving or arriving.
        transfers_.sent(now, network_.model_.sendFree(rank_), Rank{kNone});
        transfers_.received(now, receivingUntil_, Rank{kNone});
        return transfers_;
    }

    bool computeRing(const RingPass& pass) override { return network_.enterRing(rank_, lane_, pass); }
    TransferLog& transfers() { return transfers_; }
    /// When its latest flow has left, or is expected to.
    Picoseconds sendingUntil() const {
        Picoseconds until = sentAt_;
        for (const auto& [ticket, to] : flowing_)
            until = std::max(until, network_.flows_->expectedEnd(rank_, to));
        return std::min(until, kLongestRun);
    }

    SendTicket beginSend(Rank to, const Parcel& parcel) override {
        Scheduler& scheduler = network_.scheduler_;
        const std::uint32_t id = network_.newMessage();
        auto& message = network_.messages_[id];
        message.from = rank_;
        message.to = to;
        message.lane = lane_;
        message.tag = parcel.tag;
        message.traffic = parcel.traffic;
        message.bucket = parcel.bucket;
        message.chunk = parcel.chunk;
        message.microBatch = parcel.microBatch;
        message.carries = parcel.carries;
        message.payloadBytes = parcel.payloadBytes;
        message.contentBytes = parcel.bytes.size();
        message.content.resize((parcel.bytes.size() + sizeof(float) - 1) / sizeof(float));
        if (!parcel.bytes.empty())
            std::memcpy(message.content.data(), parcel.bytes.data(), parcel.bytes.size());
        const Picoseconds now = scheduler.now();
        if (parcel.traffic == Traffic::Data) {
            meter.count(to, parcel.payloadBytes, parcel.payloadBytes);
            if (network_.flows_) return beginFlow(to, parcel.payloadBytes, id);
            message.departure = network_.model_.depart(rank_, to, parcel.payloadBytes, now);
        } else {
            message.departure = {now, now, now, Picoseconds{0}};
        }
        if (message.departure.lost()) {
            network_.free_.push_back(id);
            return {kLost + static_cast<std::uint64_t>(to.value)};
        }
        if (parcel.traffic == Traffic::Data) {
            keepOrder(message, now);
            transfers_.sent(message.departure.begin, message.departure.begin + wireTimeOf(message.departure),
                            to);
        }
        scheduler.callAt(message.departure.arrival, rank_.value, network_, id);
        return {static_cast<std::uint64_t>(message.departure.freed.count())};
    }

    /// Called when the last byte of a flow has left.
    void flowSent(std::uint32_t id, Rank to, const NetworkModel::Departure& departure) {
        // As in openTransferLog(), a message from before this exchange counts only until it has left.
        const bool isEarlier = departure.begin < openedAt_;
        transfers_.sent(departure.begin,
                        isEarlier ? departure.freed : departure.begin + wireTimeOf(departure), to);
        sentAt_ = departure.freed;
        const std::uint64_t ticket = flowTickets_.extract(id).mapped();
        flowing_.erase(ticket);
        buffered_.erase(ticket);
        if (ticket == awaitedFlow_) network_.scheduler_.wakeAt(departure.freed, rank_.value, fiber_);
    }

    void finishSend(SendTicket ticket) override {
        if (ticket.id >= kLost) awaitCutLink(ticket.id - kLost);
        if (network_.flows_ && ticket.id >= kFlow) return finishFlow(ticket.id);
        const Picoseconds freed{static_cast<std::int64_t>(ticket.id)};
        if (freed > network_.scheduler_.now()) network_.scheduler_.sleepUntil(freed, rank_.value);
    }

    void sendBuffered(Rank to, const Parcel& parcel) override {
        if (!network_.flows_ || !network_.flows_->overlapsSends()) return send(*this, to, parcel);
        if (std::exchange(hasRequest_, false)) {
            waitingReply = {to, parcel.bytes};
            const ScopeExit sent([this] { waitingReply.reset(); });
            awaitSpareBandwidth();
        }
        if (const SendTicket ticket = beginSend(to, parcel); ticket.id >= kFlow) buffered_.insert(ticket.id);
    }
    void flushSends() override {
        while (!buffered_.empty()) finishFlow(*buffered_.begin());
    }

    std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) override {
        return take(from, tag, [&](Rank, ReceivedBytes bytes) { consume(bytes); }).second;
    }
    Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) override {
        hasRequest_ = true;
        return take(Rank{kNone}, tag, consume).first;
    }

    /// Called when a message's arrival time is known. Wakes the fiber if it waits for this message.
    void accept(std::uint32_t id) {
        const auto& message = network_.messages_[id];
        inbox_.push_back(id);
        if (message.traffic == Traffic::Data) {
            transfers_.received(message.arrived - wireTimeOf(message.departure), message.arrived,
                                message.from);
            receivingUntil_ = message.arrived;
        }
        if (waiting_ && !wakeSet_ && matches(message, from_, tag_)) {
            wakeSet_ = true;
            network_.scheduler_.wakeAt(message.arrived, rank_.value, fiber_);
        }
    }

    TrafficMeter meter;
    DeliveryObserver* observer = nullptr;
    /// The receiver and the bytes of a buffered message that waits for bandwidth. It counts as in flight.
    std::optional<std::pair<Rank, ReceivedBytes>> waitingReply;

  private:
    /// Jitter must not let a message overtake an earlier one with the same receiver and tag.
    void keepOrder(VirtualNetwork::InFlight& message, Picoseconds now) {
        if (latestArrival_ <= now) underWay_.clear();
        Picoseconds& arrival = message.departure.arrival;
        if (arrival < latestArrival_ || underWay_.size() == underWay_.capacity()) {
            std::erase_if(underWay_, [&](const UnderWay& earlier) { return earlier.arrival <= now; });
            for (const UnderWay& earlier : underWay_)
                if (earlier.to == message.to && earlier.tag == message.tag)
                    arrival = std::max(arrival, earlier.arrival);
        }
        underWay_.push_back({message.to, message.tag, arrival});
        latestArrival_ = std::max(latestArrival_, arrival);
    }
    void awaitCutLink(std::uint64_t peer) {
        network_.scheduler_.suspend(
            [&] { return "its link to rank " + std::to_string(peer) + ", which is cut"; });
    }
    SendTicket beginFlow(Rank to, std::int64_t bytes, std::uint32_t id) {
        const std::uint64_t ticket = flowTickets_[id] = kFlow + flowsBegun_++;
        flowing_[ticket] = to;
        network_.flows_->send(rank_, to, bytes, id);
        return {ticket};
    }
    void awaitSpareBandwidth() {
        const std::vector<std::uint64_t> tickets(buffered_.begin(), buffered_.end());
        std::vector<Rank> receivers(tickets.size());
        std::ranges::transform(tickets, receivers.begin(), [&](auto ticket) { return flowing_.at(ticket); });
        if (const auto reply = network_.model_.replyToAwait(rank_, receivers)) finishFlow(tickets[*reply]);
    }
    /// Only a cut link keeps a flow from ending, so that is what a deadlock reports.
    void finishFlow(std::uint64_t ticket) {
        const auto flow = flowing_.find(ticket);
        if (flow == flowing_.end()) return;
        awaitedFlow_ = ticket;
        fiber_ = network_.scheduler_.current();
        awaitCutLink(flow->second.index());
    }

    static bool matches(const VirtualNetwork::InFlight& message, Rank from, Tag tag) {
        return message.tag == tag && (from.value == kNone || message.from == from);
    }
    /// The inbox is in order of arrival, since all messages pass one card with one queue.
    std::deque<std::uint32_t>::iterator find(Rank from, Tag tag) {
        return std::find_if(inbox_.begin(), inbox_.end(),
                            [&](std::uint32_t id) { return matches(network_.messages_[id], from, tag); });
    }

    std::pair<Rank, std::int64_t> take(Rank from, Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) {
        Scheduler& scheduler = network_.scheduler_;
        auto place = find(from, tag);
        if (place == inbox_.end()) {
            awaitArrival(from, tag);
            place = find(from, tag);
        } else if (const Picoseconds arrived = network_.messages_[*place].arrived;
                   arrived > scheduler.now()) {
            scheduler.sleepUntil(arrived, rank_.value);
            place = find(from, tag);
        }
        const std::uint32_t id = *place;
        inbox_.erase(place);
        VirtualNetwork::InFlight message =
            std::move(network_.messages_[id]);  // `consume` may send, which can reallocate messages_
        struct GiveBack {
            VirtualNetwork& network;
            std::uint32_t id;
            VirtualNetwork::InFlight& message;
            ~GiveBack() {
                network.messages_[id].content = std::move(message.content);
                network.free_.push_back(id);
            }
        } const giveBack{network_, id, message};
        if (message.traffic == Traffic::Data) {
            Picoseconds& taken = network_.taken_[rank_.index()];
            taken = std::max(taken, message.arrived);
        }
        consume(message.from, std::as_bytes(std::span(message.content)).first(message.contentBytes));
        if (observer && message.traffic == Traffic::Data)
            observer->delivered({message.from, rank_, message.payloadBytes, message.payloadBytes,
                                 message.bucket, message.chunk, nanosecondsOf(message.departure.begin),
                                 nanosecondsOf(message.arrived), message.microBatch, message.carries});
        return {message.from, message.payloadBytes};
    }

    void awaitArrival(Rank from, Tag tag) {
        Scheduler& scheduler = network_.scheduler_;
        waiting_ = true;
        wakeSet_ = false;
        timedOut_ = false;
        from_ = from;
        tag_ = tag;
        fiber_ = scheduler.current();
        struct Reset {
            bool& waiting;
            ~Reset() { waiting = false; }
        } const reset{waiting_};
        const auto sender = [&] {
            return from.value == kNone ? "any rank" : "rank " + std::to_string(from.value);
        };
        ++wait_;
        if (deadline_) scheduler.callAt(scheduler.now() + *deadline_, rank_.value, *this, wait_);
        scheduler.suspend([&] {
            return isReceipt(tag) ? sender() + " to receive its message" : "a message from " + sender();
        });
        if (timedOut_)
            throw CommError(CommError::Kind::Deadline,
                            "rank " + std::to_string(rank_.value) + " timed out waiting for " + sender());
    }

    /// The deadline of a wait; ignored if that wait is over.
    void happen(std::uint32_t wait) override {
        if (wait != wait_ || !waiting_ || wakeSet_) return;
        timedOut_ = wakeSet_ = true;
        network_.scheduler_.wakeAt(network_.scheduler_.now(), rank_.value, fiber_);
    }

    /// Tickets from here on are for messages over links that are cut for good: kLost + the receiver's rank.
    static constexpr std::uint64_t kLost = std::uint64_t{1} << 63;
    /// Tickets from here on are for flows. Lower ones are the time at which the message has left.
    static constexpr std::uint64_t kFlow = std::uint64_t{1} << 62;
    static_assert(kLongestRun.count() < kFlow);
    VirtualNetwork& network_;
    const Rank rank_;
    const int worldSize_;
    const Lane lane_;
    std::optional<std::chrono::nanoseconds> deadline_;
    struct UnderWay {
        Rank to;
        Tag tag;
        Picoseconds arrival;
    };
    std::vector<UnderWay> underWay_;  ///< its sends; may include some that have arrived
    Picoseconds latestArrival_{0};
    std::deque<std::uint32_t> inbox_;
    Picoseconds receivingUntil_{0};  ///< when the latest message in the inbox has arrived
    bool waiting_ = false, wakeSet_ = false, timedOut_ = false;
    Rank from_;
    Tag tag_ = 0;
    FiberId fiber_ = 0;
    std::uint32_t wait_ = 0;
    // Of the flows that have not ended.
    std::unordered_map<std::uint32_t, std::uint64_t> flowTickets_;  ///< by message
    std::unordered_map<std::uint64_t, Rank> flowing_;               ///< receivers by ticket
    std::set<std::uint64_t> buffered_;                              ///< tickets that nobody holds
    std::uint64_t flowsBegun_ = 0, awaitedFlow_ = 0;
    Picoseconds openedAt_{0}, sentAt_{0};  ///< of the latest exchange, and the end of the latest flow
    bool hasRequest_ = false;              ///< receiveAny() was called after the last sendBuffered()
};

VirtualNetwork::VirtualNetwork(Scheduler& scheduler, NetworkModel model, int worldSize, FlowRoutes* routes)
    : scheduler_(scheduler), model_(std::move(model)), taken_(static_cast<std::size_t>(worldSize)) {
    for (int rank = 0; rank < worldSize; ++rank)
        for (const Lane lane : {Lane::Compute, Lane::Communication})
            ends_.push_back(std::make_unique<VirtualCommunicator>(*this, Rank{rank}, worldSize, lane));
    if (!routes) return;
    flows_ = std::make_unique<FlowConnections>(
        scheduler, *routes,
        [this](std::uint32_t id, const NetworkModel::Departure& departure) {
            const InFlight& message = messages_[id];
            endOf(message.from, message.lane).flowSent(id, message.to, departure);
        },
        [this](std::uint32_t id, const NetworkModel::Departure& departure) {
            InFlight& message = messages_[id];
            message.departure = departure;
            scheduler_.callAt(departure.arrival + departure.holds, message.from.value, *this, id);
        });
}

void VirtualNetwork::cancelFlows() {
    if (flows_) flows_->cancel();
}

VirtualNetwork::~VirtualNetwork() = default;

void VirtualNetwork::startAt(Rank rank, const CardTimes& times) {
    model_.startAt(rank, times);
    taken_[rank.index()] = times.receive;
    if (flows_ && !times.windows.empty()) flows_->setWindows(rank, times.windows);
}

CardTimes VirtualNetwork::card(Rank rank) const {
    CardTimes times{model_.sendFree(rank), taken_[rank.index()]};
    if (!flows_) return times;
    // A resumed run does not send these flows again, but counts their time as the rank's transfer.
    times.send = std::max(times.send, endOf(rank, Lane::Compute).sendingUntil());
    times.windows = flows_->windowsOf(rank);
    return times;
}

void VirtualNetwork::forEachInFlight(FunctionRef<void(Rank, Rank, ReceivedBytes)> visit) const {
    std::vector<bool> unused(messages_.size());
    for (const std::uint32_t id : free_) unused[id] = true;
    for (std::size_t id = 0; id < messages_.size(); ++id)
        if (const InFlight& message = messages_[id]; !unused[id] && message.traffic == Traffic::Data)
            visit(message.from, message.to,
                  std::as_bytes(std::span(message.content)).first(message.contentBytes));
    for (const auto& end : ends_)
        if (const auto& reply = end->waitingReply) visit(end->rank(), reply->first, reply->second);
}

bool VirtualNetwork::enterRing(Rank rank, Lane lane, const RingPass& pass) {
    if (!mayComputeRings_) return false;
    const std::size_t n = taken_.size();
    OpenRing& ring = rings_[static_cast<std::size_t>(lane)];
    if (ring.members == 0) {
        // Times that may exceed the longest run are left to the scheduler, which reports them.
        const Picoseconds step =
            model_.idleTime(Rank{0}, Rank{1}, pass.bytesOfChunk(0) + std::int64_t{sizeof(float)});
        ring.computed = mayComputeRings_() && step < kLongestRun / static_cast<std::int64_t>(n);
        ring.entered.resize(n);
        ring.fibers.resize(n);
        ring.received.resize(static_cast<std::size_t>(observedRanks_));
    }
    ring.members = (ring.members + 1) % n;
    if (!ring.computed) return false;
    ring.entered[rank.index()] = scheduler_.now();
    ring.fibers[rank.index()] = scheduler_.current();
    if (ring.members == 0) finishRing(ring, lane, pass);
    scheduler_.suspend([] { return std::string("the other ranks of the ring"); });
    if (rank.value >= observedRanks_) return true;
    for (const Delivery& delivery : std::exchange(ring.received[rank.index()], {}))
        if (DeliveryObserver* observer = endOf(rank, lane).observer) observer->delivered(delivery);
    return true;
}

void VirtualNetwork::finishRing(OpenRing& ring, Lane lane, const RingPass& pass) {
    const auto n = static_cast<std::int32_t>(taken_.size());
    const Picoseconds latency = model_.idleTime(Rank{0}, Rank{1}, 0);
    std::vector<std::int64_t> bytes(taken_.size());
    std::vector<Picoseconds> holds(taken_.size());
    for (Rank rank{0}; rank.value < n; ++rank.value) {
        bytes[rank.index()] = pass.bytesOfChunk((rank.value + pass.shift) % n);
        holds[rank.index()] = model_.idleTime(Rank{0}, Rank{1}, bytes[rank.index()]) - latency;
    }
    const std::int64_t allBytes = std::accumulate(bytes.begin(), bytes.end(), std::int64_t{0});
    const auto logTransfer = [&](std::size_t i, Picoseconds from, Picoseconds to) {
        const Rank rank{static_cast<std::int32_t>(i)};
        endOf(rank, lane).transfers().received(from, to, Rank{(rank.value + n - 1) % n});
    };
    const auto noteArrival = [&](const RingArrival& arrival) {
        const Rank to{static_cast<std::int32_t>(arrival.member)}, from{(to.value + n - 1) % n};
        const Rank origin{(from.value + n - static_cast<std::int32_t>(arrival.step)) % n};
        const std::int64_t size = bytes[origin.index()];
        ring.received[arrival.member].push_back(
            {from, to, size, size, pass.bucket, (origin.value + pass.shift) % n, nanosecondsOf(arrival.sent),
             nanosecondsOf(arrival.received), pass.microBatch, pass.carries});
    };
    const LinkTerms path = model_.pathBetween(Rank{0}, Rank{1});
    std::vector<CongestionWindow> windows;
    for (Rank rank{0}; flows_ && startsSlowly(path.latency) && rank.value < n; ++rank.value)
        windows.push_back(flows_->windowOf(rank, Rank{(rank.value + 1) % n}));
    const auto ends = ringTimes(ring.entered, holds, latency, {path, bytes, windows}, logTransfer,
                                ring.received.size(), noteArrival);
    for (Rank rank{0}; rank.value < n; ++rank.value) {
        // A rank sends every chunk but the one that its right neighbour starts with.
        const Rank right{(rank.value + 1) % n};
        const std::int64_t sent = allBytes - bytes[right.index()];
        endOf(rank, lane).meter.count(right, sent, sent, n - 1);
        if (!windows.empty()) flows_->windowOf(rank, right) = windows[rank.index()];
        const RingEnd& end = ends[rank.index()];
        startAt(rank, {end.sent, end.received});
        scheduler_.wakeAt(std::max(end.sent, end.received), rank.value, ring.fibers[rank.index()]);
    }
}

void VirtualNetwork::happen(std::uint32_t id) {
    InFlight& message = messages_[id];
    message.arrived = message.traffic == Traffic::Data && !flows_
                          ? model_.arrive(message.to, message.departure)
                          : scheduler_.now();
    endOf(message.to, message.lane).accept(id);
}

std::uint32_t VirtualNetwork::newMessage() {
    if (free_.empty()) {
        messages_.emplace_back();
        return static_cast<std::uint32_t>(messages_.size() - 1);
    }
    const std::uint32_t id = free_.back();
    free_.pop_back();
    return id;
}

Communicator& VirtualNetwork::communicator(Rank rank, Lane lane) {
    return endOf(rank, lane);
}
const TrafficMeter& VirtualNetwork::meter(Rank rank, Lane lane) const {
    return endOf(rank, lane).meter;
}
void VirtualNetwork::observe(Rank rank, Lane lane, DeliveryObserver* observer) {
    if (!mayComputeRings_ || rank.value < observedRanks_) endOf(rank, lane).observer = observer;
}

}  // namespace rondo
