#include "engine/outside/script/script_collectives.h"

#include <utility>

#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {

Parcel shapeOnlyParcel(std::int64_t elements) {
    return parcelFrom(Values::counted(static_cast<std::size_t>(elements)), Tag{0});
}

/// Pairwise exchange: in step k, each rank sends to the rank k places after it. N−1 steps.
void pairwiseAllToAll(Communicator& comm, const std::vector<std::int64_t>& elements) {
    const int size = comm.worldSize(), own = comm.rank().value;
    for (int step = 1; step < size; ++step) {
        const Rank to{(own + step) % size}, from{(own - step + size) % size};
        sendReceive(comm, to, shapeOnlyParcel(elements[to.index()]), from, 0, [](ReceivedBytes) {});
    }
}

/// N−1 steps around the ring. In step k, each rank passes on the block of the rank k + `lag` places before
/// it.
void passBlocksAround(Communicator& comm, int lag, FunctionRef<std::int64_t(std::size_t)> elementsOf) {
    const int size = comm.worldSize(), own = comm.rank().value;
    const auto before = [&](int places) { return Rank{(own - places + size) % size}; };
    for (int step = 0; step < size - 1; ++step)
        sendReceive(comm, before(-1), shapeOnlyParcel(elementsOf(before(step + lag).index())), before(1), 0,
                    [](ReceivedBytes) {});
}

void scatterBlocks(Communicator& comm, const std::vector<std::int64_t>& elements) {
    std::vector<SendTicket> tickets;
    for (Rank to{0}; to.value < comm.worldSize(); ++to.value)
        if (to != comm.rank()) tickets.push_back(comm.beginSend(to, shapeOnlyParcel(elements[to.index()])));
    for (const SendTicket ticket : tickets) comm.finishSend(ticket);
}

void sendMessagesOf(const MatchedCalls& calls, Rank root, Communicator& comm) {
    const RankRequest& call = calls[comm.rank().index()]->request;
    const bool isEven = call.sends.empty();
    const auto sentBy = [&](std::size_t member) { return calls[member]->request.sends[root.index()]; };
    const Rank source = call.kind == CallKind::Broadcast ? root : comm.rank();
    const Values part =
        Values::counted(static_cast<std::size_t>(isEven ? call.elements : sentBy(source.index())));
    const Values whole = Values::counted(part.size() * static_cast<std::size_t>(comm.worldSize()));
    switch (call.kind) {
        case CallKind::AllReduce:
            return ringAllReduce(comm, part);
        case CallKind::AllGather:
            return isEven ? ringAllGather(comm, whole) : passBlocksAround(comm, 0, sentBy);
        case CallKind::ReduceScatter:
            return isEven ? ringReduceScatter(comm, whole)
                          : passBlocksAround(comm, 1, [&](std::size_t member) { return call.sends[member]; });
        case CallKind::Broadcast:
            return broadcast(comm, root, part);
        case CallKind::Reduce:
            return reduce(comm, root, part);
        // A gather and a scatter have the messages of a star.
        case CallKind::Gather:
            return starReduce(comm, root, part);
        case CallKind::Scatter:
            return isEven || comm.rank() != root ? starBroadcast(comm, root, part)
                                                 : scatterBlocks(comm, call.sends);
        case CallKind::AllToAll:
            return pairwiseAllToAll(comm, call.sends);
        case CallKind::Barrier:  // control traffic takes no simulated time
        case CallKind::Send:
        case CallKind::Receive:
            return;
    }
}

}  // namespace

void FiberCondition::await(Scheduler& scheduler, FunctionRef<bool()> holds) {
    while (!holds()) {
        sleeper_ = scheduler.current();
        scheduler.suspend([] { return std::string("another rank"); });
    }
}

void FiberCondition::notify(Scheduler& scheduler) {
    if (const auto fiber = std::exchange(sleeper_, std::nullopt))
        scheduler.wakeAt(scheduler.now(), Scheduler::kAfterFibers - 1, *fiber);
}

/// One member's end of a running collective. The algorithms count floats, which it converts to the call's
/// dtype.
class ScriptCollectives::Member final : public Communicator {
  public:
    Member(ScriptCollectives& owner, Stream& stream, Rank own)
        : owner_(owner),
          calls_(stream.queue.front()),
          inboxes_(stream.inboxes),
          own_(own),
          round_(stream.firstRound) {}

    /// The latest round that this member has waited for.
    std::int64_t round() const { return round_; }
    Rank rank() const override { return own_; }
    int worldSize() const override { return static_cast<int>(calls_.size()); }
    void setDeadline(std::optional<std::chrono::nanoseconds>) override {}

    SendTicket beginSend(Rank to, const Parcel& parcel) override {
        const SendTicket ticket{inbox().delivered.size()};
        inbox().delivered.emplace_back();
        const auto& call = calls_[own_.index()];
        const auto onArrival = [this, to, ticket](std::int64_t round) {
            inbox().delivered[ticket.id] = round;
            inboxes_[to.index()].arrived[own_].push_back(round);
            for (const Rank end : {own_, to}) inboxes_[end.index()].changed.notify(owner_.scheduler_);
        };
        const std::int64_t elements = parcel.payloadBytes / std::int64_t{sizeof(float)};
        owner_.network_.send(
            {call, calls_[to.index()], elements * call->request.elementBytes, onArrival, round_});
        return ticket;
    }
    void finishSend(SendTicket ticket) override {
        inbox().changed.await(owner_.scheduler_, [&] { return inbox().delivered[ticket.id].has_value(); });
        round_ = std::max(round_, inbox().delivered[ticket.id].value_or(0));
    }
    std::int64_t receive(Rank from, Tag, FunctionRef<void(ReceivedBytes)> consume) override {
        std::deque<std::int64_t>& waiting = inbox().arrived[from];
        inbox().changed.await(owner_.scheduler_, [&] { return !waiting.empty(); });
        round_ = std::max(round_, waiting.front());
        waiting.pop_front();
        consume({});
        return 0;
    }
    Rank receiveAny(Tag, FunctionRef<void(Rank, ReceivedBytes)>) override {
        throw std::logic_error("a script's collectives always name the sender");
    }

  private:
    Inbox& inbox() { return inboxes_[own_.index()]; }

    ScriptCollectives& owner_;
    const MatchedCalls& calls_;
    std::vector<Inbox>& inboxes_;
    const Rank own_;
    std::int64_t round_;
};

void ScriptCollectives::enqueue(MatchedCalls calls) {
    Stream& stream = streams_[calls.front()->request.group];
    stream.queue.push_back(std::move(calls));
    if (stream.queue.size() == 1) startNext(stream);
}

void ScriptCollectives::startNext(Stream& stream) {
    stream.unfinished = stream.queue.front().size();
    stream.inboxes.assign(stream.unfinished, {});
    for (const auto& call : stream.queue.front())
        stream.lastRound = std::max(stream.lastRound, call->request.round);
    stream.firstRound = stream.lastRound;
    for (Rank member{0}; member.index() < stream.unfinished; ++member.value)
        scheduler_.spawn([this, &stream, member] { runMember(stream, member); }, {});
}

void ScriptCollectives::runMember(Stream& stream, Rank member) {
    const MatchedCalls& calls = stream.queue.front();
    PostedCall& call = *calls[member.index()];
    const auto root = std::ranges::find(calls, call.request.peer, &PostedCall::rank);
    Member comm(*this, stream, member);
    sendMessagesOf(calls, Rank{root == calls.end() ? 0 : static_cast<std::int32_t>(root - calls.begin())},
                   comm);
    call.round = comm.round();
    stream.lastRound = std::max(stream.lastRound, call.round);
    onComplete_(call);
    if (--stream.unfinished > 0) return;
    stream.queue.pop_front();
    if (!stream.queue.empty()) startNext(stream);
}

}  // namespace rondo
