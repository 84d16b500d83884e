#include "engine/comm/virtual_time/network_model.h"

#include <algorithm>
#include <set>

namespace rondo {

NetworkModel::NetworkModel(const ClusterSpec& cluster, int ranks, std::uint64_t seed, const LinkState* links,
                           int servers)
    : links_(links),
      cluster_(cluster, ranks - servers),
      cards_(static_cast<std::size_t>(ranks)),
      jitter_(picosecondsOf(cluster.link.jitterUs * 1e-6)),
      random_(seedFor(seed, "network")) {
    if (cluster.times.messageMs) pureDelay_ = picosecondsOf(*cluster.times.messageMs * 1e-3);
}

NetworkModel::Departure NetworkModel::depart(Rank from, Rank to, std::int64_t bytes, Picoseconds now) {
    CardTimes& card = cards_[from.index()];
    const Picoseconds free = pureDelay_ ? now : std::max(now, card.send);
    const Picoseconds begin = links_ ? links_->openFrom(from, to, free) : free;
    if (begin == LinkState::kNeverOpen) return Departure::never();
    const double slowness = links_ ? links_->slowness(from, to, begin) : 1;
    const auto stretched = [&](Picoseconds time) {
        return slowness == 1 ? time : picosecondsOf(secondsOf(time) * slowness);
    };
    if (pureDelay_) return {begin, begin, begin + stretched(*pureDelay_), Picoseconds{0}};
    const LinkTerms path = cluster_.between(from.value, to.value);
    const auto timeOn = [&](const LinkTerms& link) {
        return stretched(picosecondsOf(static_cast<double>(bytes) / link.bytesPerSecond));
    };
    const Picoseconds transfer = timeOn(path);
    const auto holds = [&](Rank end, bool outgoing) {
        return cluster_.hasServerLink(end.value) ? timeOn(cluster_.terms({{.index = end.value}, outgoing}))
                                                 : transfer;
    };
    const Picoseconds sending = holds(from, true), receiving = holds(to, false);
    if (begin == free) card.send = begin + sending;
    Picoseconds delay = stretched(picosecondsOf(path.latency)) + transfer - receiving;
    if (jitter_.count() > 0)
        delay += Picoseconds(
            static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(jitter_.count()) + 1)));
    return {begin, begin + sending, begin + delay, receiving};
}

Picoseconds NetworkModel::arrive(Rank to, const Departure& departure) {
    if (pureDelay_) return departure.arrival;
    CardTimes& card = cards_[to.index()];
    card.receive = std::max(departure.arrival, card.receive) + departure.holds;
    return card.receive;
}

Picoseconds NetworkModel::idleTime(Rank from, Rank to, std::int64_t bytes) const {
    if (pureDelay_) return *pureDelay_;
    const LinkTerms path = cluster_.between(from.value, to.value);
    return picosecondsOf(path.latency) + picosecondsOf(static_cast<double>(bytes) / path.bytesPerSecond);
}

std::optional<std::size_t> NetworkModel::replyToAwait(Rank server, std::span<const Rank> receivers) const {
    constexpr double kFull = 0.9;
    const auto rateTo = [&](Rank to) {
        constexpr std::int64_t kBytes = 1 << 20;
        return kBytes / secondsOf(idleTime(server, to, kBytes) - idleTime(server, to, 0));
    };
    double demand = 0;
    std::set<Rank> seen;
    for (const Rank to : receivers) {
        if (!seen.insert(to).second) return std::nullopt;  // a stream, rather than replies
        demand += rateTo(to);
    }
    if (!(demand > kFull * rateTo(server))) return std::nullopt;
    return static_cast<std::size_t>(std::ranges::max_element(receivers, {}, rateTo) - receivers.begin());
}

}  // namespace rondo
