#include "engine/outside/script/port_network.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace rondo {

namespace {
constexpr std::uint32_t kDispatchEvent = ~0u;
}

PortNetwork::PortNetwork(Scheduler& scheduler, const RunSpec& spec, Observer observer)
    : scheduler_(scheduler),
      model_(spec.cluster, static_cast<int>(spec.workers), static_cast<std::uint64_t>(spec.seed)),
      observer_(std::move(observer)),
      ports_(static_cast<std::size_t>(spec.workers)) {}

void PortNetwork::send(Transfer transfer) {
    const Rank from = transfer.sender->rank, to = transfer.receiver->rank;
    if (from == to) return transfer.onArrival(transfer.round);
    transfer.begin = scheduler_.now();
    ports_[from.index()].queued[to].push_back(std::move(transfer));
    scheduleDispatch();
}

std::int64_t PortNetwork::busiestPortMessages() const {
    std::int64_t busiest = 0;
    for (const Ports& ports : ports_)
        busiest = std::max({busiest, ports.outgoing.messages, ports.incoming.messages});
    return busiest;
}

/// Ports are assigned after all ranks have acted at this instant, so the order in which they ran has no
/// effect.
void PortNetwork::scheduleDispatch() {
    if (!std::exchange(dispatchScheduled_, true))
        scheduler_.callAt(scheduler_.now(), Scheduler::kAfterFibers, *this, kDispatchEvent);
}

void PortNetwork::happen(std::uint32_t sender) {
    if (sender == kDispatchEvent) return dispatch();
    const Transfer transfer = *std::exchange(ports_[sender].sending, std::nullopt);
    ports_[transfer.receiver->rank.index()].receiving = false;
    observer_.arrived(transfer);
    transfer.onArrival(transfer.round);
    scheduleDispatch();
}

/// The oldest message goes first, and of equally old ones the one that was posted first.
void PortNetwork::dispatch() {
    dispatchScheduled_ = false;
    std::vector<std::tuple<Picoseconds, std::int64_t, Rank, Rank>> ready;
    for (const Ports& ports : ports_) {
        if (ports.sending) continue;
        for (const auto& [to, queue] : ports.queued)
            if (const Transfer& next = queue.front(); !ports_[to.index()].receiving)
                ready.emplace_back(next.begin, next.sender->request.call, next.sender->rank, to);
    }
    std::ranges::sort(ready);
    for (const auto& [since, call, from, to] : ready)
        if (!ports_[from.index()].sending && !ports_[to.index()].receiving) start(from, to);
}

void PortNetwork::start(Rank from, Rank to) {
    Ports &sender = ports_[from.index()], &receiver = ports_[to.index()];
    std::deque<Transfer>& queue = sender.queued.at(to);
    Transfer& transfer = sender.sending.emplace(std::move(queue.front()));
    queue.pop_front();
    if (queue.empty()) sender.queued.erase(to);
    receiver.receiving = true;
    transfer.round = std::max(
        {transfer.round + 1, sender.outgoing.nextRoundWith(to), receiver.incoming.nextRoundWith(from)});
    sender.outgoing = {sender.outgoing.messages + 1, transfer.round, to};
    receiver.incoming = {receiver.incoming.messages + 1, transfer.round, from};
    rounds_ = std::max(rounds_, transfer.round);

    const NetworkModel::Departure departure = model_.depart(from, to, transfer.bytes, scheduler_.now());
    transfer.begin = departure.begin;
    transfer.end = model_.arrive(to, departure);
    latencySeconds_ += secondsOf(departure.arrival - departure.begin);
    wireSeconds_ += secondsOf(transfer.end - transfer.begin);
    scheduler_.callAt(transfer.end, from.value, *this, static_cast<std::uint32_t>(from.value));
    observer_.started(transfer);
}

}  // namespace rondo
