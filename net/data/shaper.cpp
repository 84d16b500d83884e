#include "net/data/shaper.h"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "engine/base/random.h"
#include "engine/spec/link_sharing.h"

namespace rondo::net {

namespace {

ClusterSpec withoutLimits() {
    ClusterSpec cluster;
    cluster.link.latencyUs = 0;
    cluster.link.gbitPerS = std::numeric_limits<double>::infinity();
    return cluster;
}

}  // namespace

Shaper::Shaper(const std::optional<ClusterSpec>& cluster, int ranks, std::uint64_t seed, Rank self,
               int servers, std::shared_ptr<LinkTable> table)
    : self_(self),
      shapes_(cluster.has_value()),
      table_(std::move(table)),
      sending_(cluster.value_or(withoutLimits()), ranks, seed, &faults_, servers),
      // Each rank needs a sequence of random jitter of its own.
      receiving_(cluster.value_or(withoutLimits()), ranks,
                 seedFor(seed, "shaper " + std::to_string(self.value)), &faults_, servers) {
    if (!cluster || !rondo::sharesFairly(*cluster)) return;
    const ClusterLinks links(*cluster, ranks - servers);
    const auto nic = [&](bool outgoing) {
        return FairNic(links.terms({{.index = self.value}, outgoing}).bytesPerSecond);
    };
    fair_.emplace(FairCard{links, nic(true), nic(false), cluster->link.jitterUs * 1e-6,
                           Random(seedFor(seed, "shaper " + std::to_string(self.value)))});
}

Shaper::Departure Shaper::departFairly(FairCard& card, Rank to, std::int64_t bytes, Nanoseconds now) const {
    const Picoseconds open = faults_.openFrom(self_, to, now);
    if (open == LinkState::kNeverOpen) return {now, now, true};
    const auto size = static_cast<double>(bytes);
    const double rate =
        card.links.between(self_.value, to.value).bytesPerSecond / faults_.slowness(self_, to, open);
    const Nanoseconds begin = nanosecondsOf(open);
    auto times = table_ ? table_->add(self_, to, size, rate, begin) : nullptr;
    if (!times) times = card.out.add(to, size, rate, begin);
    return {begin, nanosecondsOf(open + picosecondsOf(size / rate)), false, std::move(times)};
}

Shaper::Reception Shaper::receiveFairly(Rank from, std::int64_t bytes, Nanoseconds begin) {
    const std::lock_guard lock(mutex_);
    const Picoseconds open = faults_.openFrom(from, self_, begin);
    if (!fair_ || open == LinkState::kNeverOpen) return {};
    const double slowness = faults_.slowness(from, self_, open);
    const LinkTerms path = fair_->links.between(from.value, self_.value);
    const double latency = path.latency * slowness + fair_->jitterSeconds * fair_->random.uniform();
    auto times = table_ ? table_->claim(from, self_, begin) : nullptr;
    // The sender may not have known that the link was cut, and then its times do not hold.
    if (!times || nanosecondsOf(open) > begin)
        times = fair_->in.add(from, static_cast<double>(bytes), path.bytesPerSecond / slowness,
                              nanosecondsOf(open));
    Reception reception{times, nanosecondsOf(picosecondsOf(latency))};
    if (!startsSlowly(path.latency)) return reception;
    CongestionWindow& window = fair_->windows[from.value];
    if (const auto previous = std::exchange(fair_->latest[from.value], times))
        window.keepBusyUntil(previous->end.load());
    reception.earliestEnd = nanosecondsOf(window.send(
        open, static_cast<double>(bytes), {path.latency * slowness, path.bytesPerSecond / slowness}));
    return reception;
}

Shaper::Departure Shaper::depart(Rank to, std::int64_t bytes, Nanoseconds now) {
    const std::lock_guard lock(mutex_);
    if (fair_) return departFairly(*fair_, to, bytes, now);
    const NetworkModel::Departure departure = sending_.depart(self_, to, bytes, now);
    if (departure.lost()) return {now, now, true};
    return {nanosecondsOf(departure.begin), nanosecondsOf(departure.freed)};
}

Shaper::Approach Shaper::approach(Rank from, std::int64_t bytes, Nanoseconds begin) {
    const std::lock_guard lock(mutex_);
    const NetworkModel::Departure departure = receiving_.depart(from, self_, bytes, begin);
    return {departure, departure.lost() ? begin : nanosecondsOf(departure.arrival)};
}

Nanoseconds Shaper::arrive(const Approach& approach) {
    const std::lock_guard lock(mutex_);
    return nanosecondsOf(receiving_.arrive(self_, approach.model));
}

namespace {

/// A peer's clock cannot be trusted to stay within the longest run.
Nanoseconds withinRun(Nanoseconds time) {
    return std::clamp(time, Nanoseconds{0}, nanosecondsOf(kLongestRun));
}

}  // namespace

bool ShapedArrivals::addShared(ReceivedMessage message) {
    const FrameHeader header = message.header;
    const std::uint32_t number = received_[header.from]++;
    Shaper::Reception reception =
        shaper_->receiveFairly(Rank{header.from}, static_cast<std::int64_t>(header.payloadBytes),
                               withinRun(Nanoseconds(header.begin)));
    if (!reception.times) return false;
    shared_[header.from].push_back({std::move(message), number, std::move(reception)});
    return true;
}

void ShapedArrivals::postpone(Rank from, std::uint32_t number, Nanoseconds end) {
    const auto queue = shared_.find(from.value);
    if (queue == shared_.end()) return;
    const auto found = std::ranges::find(queue->second, number, &Shared::number);
    if (found != queue->second.end()) found->sent = withinRun(end);
}

std::int32_t ShapedArrivals::nextSender() const {
    const auto arrival = [](const auto& queue) { return queue.second.front().arrival(); };
    return std::ranges::min_element(shared_, {}, arrival)->first;
}

bool ShapedArrivals::add(ReceivedMessage message) {
    if (shaper_->sharesFairly()) return addShared(std::move(message));
    FrameHeader& header = message.header;
    auto approach = shaper_->approach(Rank{header.from}, static_cast<std::int64_t>(header.payloadBytes),
                                      Nanoseconds(header.begin));
    if (approach.lost()) return false;
    // The sender may not have known that the link was cut.
    header.begin = std::max(header.begin, nanosecondsOf(approach.model.begin).count());
    Nanoseconds& latest = latest_[header.from];
    latest = approach.first = std::max(latest, approach.first);
    const Order order{approach.first, header.from};
    coming_.emplace(order, std::pair(std::move(message), approach));
    return true;
}

void ShapedArrivals::release(Nanoseconds now, FunctionRef<void(ReceivedMessage)> out) {
    while (!shared_.empty()) {
        const auto queue = shared_.find(nextSender());
        Shared& first = queue->second.front();
        if (first.arrival() > now) break;
        if (first.reception.times->update(now)) continue;
        ReceivedMessage message = std::move(first.message);
        message.header.begin = first.reception.times->begin.load().count();
        message.at = std::max(first.arrival(), message.at);
        queue->second.pop_front();
        if (queue->second.empty()) shared_.erase(queue);
        out(std::move(message));
    }
    while (!coming_.empty() && coming_.begin()->first.first <= now) {
        auto [message, approach] = std::move(coming_.begin()->second);
        coming_.erase(coming_.begin());
        const Nanoseconds there = shaper_->arrive(approach);
        // If the real network was slower than the model, its time counts.
        message.at = std::max(there, message.at);
        booked_.emplace(Order{there, message.header.from}, std::move(message));
    }
    while (!booked_.empty() && booked_.begin()->first.first <= now) {
        ReceivedMessage message = std::move(booked_.begin()->second);
        booked_.erase(booked_.begin());
        out(std::move(message));
    }
}

std::optional<Nanoseconds> ShapedArrivals::next() const {
    if (!shared_.empty()) return shared_.at(nextSender()).front().arrival();
    std::optional<Nanoseconds> earliest;
    if (!coming_.empty()) earliest = coming_.begin()->first.first;
    if (!booked_.empty() && (!earliest || booked_.begin()->first.first < *earliest))
        earliest = booked_.begin()->first.first;
    return earliest;
}

}  // namespace rondo::net
