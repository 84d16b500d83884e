#include "net/data/fair_nic.h"

#include <algorithm>
#include <limits>

namespace rondo::net {

namespace {

/// A new transfer may have begun before this many of the latest ones.
constexpr std::size_t kUnsettledTransfers = 32;
constexpr double kForever = std::numeric_limits<double>::infinity();

}  // namespace

std::shared_ptr<const TransferTimes> FairNic::add(Rank peer, double bytes, double maxRate,
                                                  Nanoseconds ready) {
    const Transfer added{peer, bytes, maxRate, secondsOf(ready), std::make_shared<TransferTimes>()};
    transfers_.insert(std::ranges::upper_bound(transfers_, added.ready, {}, &Transfer::ready), added);
    latestReady_.push_back(added.ready);
    if (latestReady_.size() > kUnsettledTransfers) {
        const double until = std::max(settled_, std::ranges::min(latestReady_));
        latestReady_.pop_front();
        advance(transfers_, settled_, until);
        settled_ = until;
    }
    std::vector<Transfer> future = transfers_;
    advance(future, settled_, kForever);
    return added.times;
}

std::vector<FairNic::Transfer*> FairNic::share(std::vector<Transfer>& transfers, double now) const {
    std::vector<Transfer*> active;
    for (Transfer& transfer : transfers) {
        if (transfer.ready > now) break;
        if (std::ranges::count(active, transfer.peer, &Transfer::peer) == 0) active.push_back(&transfer);
    }
    // What a transfer with a slow peer cannot use goes to the others.
    std::ranges::sort(active, {}, &Transfer::maxRate);
    double left = bytesPerSecond_;
    for (std::size_t i = 0; i < active.size(); ++i) {
        Transfer& transfer = *active[i];
        if (transfer.rate == 0) transfer.times->begin = nanosecondsOf(picosecondsOf(now));
        transfer.rate = std::min(transfer.maxRate, left / static_cast<double>(active.size() - i));
        left -= transfer.rate;
    }
    return active;
}

void FairNic::advance(std::vector<Transfer>& transfers, double now, double until) const {
    while (!transfers.empty() && now < until) {
        const std::vector<Transfer*> active = share(transfers, now);
        const auto endOf = [now](const Transfer* transfer) {
            return now + transfer->bytesLeft / transfer->rate;
        };
        const auto waiting = std::ranges::upper_bound(transfers, now, {}, &Transfer::ready);
        double next = waiting == transfers.end() ? until : std::min(until, waiting->ready);
        for (const Transfer* transfer : active) next = std::min(next, endOf(transfer));
        for (Transfer* transfer : active) {
            if (endOf(transfer) > next) {
                transfer->bytesLeft = std::max(0.0, transfer->bytesLeft - transfer->rate * (next - now));
                continue;
            }
            transfer->times->end = nanosecondsOf(picosecondsOf(next));
            transfer->times.reset();
        }
        std::erase_if(transfers, [](const Transfer& transfer) { return !transfer.times; });
        now = next;
    }
}

}  // namespace rondo::net
