#include "ui/run/store/link_history.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/events/event.h"

namespace rondo::ui {

namespace {
constexpr double kBusierMargin = 1.05, kUnknownCapacity = 1e18;
}

void ByteCurve::add(double begin, double end, double bytes, std::size_t maxPoints) {
    constexpr double kShortestTransfer = 1e-9;
    constexpr std::size_t kMaxPending = 4096;
    begin = std::min(begin, end - kShortestTransfer);
    if (!(bytes > 0) || !(begin < end)) return;
    total_ += bytes;
    pending_.push_back({begin, bytes / (end - begin)});
    pending_.push_back({end, -bytes / (end - begin)});
    if (pending_.size() < kMaxPending && points() <= maxPoints) return;
    merge();
    if (points() > maxPoints * 3 / 4) thin(maxPoints / 4);
}

double ByteCurve::interpolate(const std::vector<Point>& points, double seconds) {
    const auto next = std::ranges::upper_bound(points, seconds, {}, &Point::seconds);
    if (next == points.begin()) return 0;
    const Point& last = *std::prev(next);
    if (next == points.end()) return last.value;
    return std::lerp(last.value, next->value, (seconds - last.seconds) / (next->seconds - last.seconds));
}

void ByteCurve::merge() const {
    if (pending_.empty()) return;
    std::ranges::sort(pending_, {}, &Point::seconds);
    const auto first = std::ranges::lower_bound(points_, pending_.front().seconds, {}, &Point::seconds);
    const std::vector<Point> old(first == points_.begin() ? first : std::prev(first), points_.end());
    const auto changes = std::ssize(pending_);
    for (auto point = first; point != points_.end(); ++point) pending_.push_back({point->seconds, 0});
    std::ranges::inplace_merge(pending_, pending_.begin() + changes, {}, &Point::seconds);
    points_.erase(first, points_.end());

    double added = 0, rate = 0;
    int running = 0;
    for (const auto& [seconds, change] : pending_) {
        if (points_.empty() || seconds > points_.back().seconds) {
            if (running > 0) added += rate * (seconds - points_.back().seconds);
            points_.push_back({seconds, interpolate(old, seconds) + added});
        }
        running += change > 0 ? 1 : change < 0 ? -1 : 0;
        rate = running > 0 ? rate + change : 0;  // without the rounding errors of the sum
    }
    pending_.clear();
}

void ByteCurve::thin(std::size_t kept) {
    const auto recent = points_.end() - static_cast<std::ptrdiff_t>(kept);
    const double spacing = (recent->seconds - points_.front().seconds) / static_cast<double>(kept);
    auto last = points_.begin();
    for (auto point = last + 1; point != recent; ++point)
        if (point->seconds - last->seconds >= spacing) *++last = *point;
    points_.erase(last + 1, recent);
}

double ByteCurve::bytesBy(double seconds) const {
    merge();
    return interpolate(points_, seconds);
}

double ByteCurve::appendChanges(double begin, double end, std::ptrdiff_t count,
                                std::vector<double>& times) const {
    merge();
    const auto all = std::ranges::upper_bound(points_, begin, {}, &Point::seconds),
               last = std::ranges::lower_bound(all, points_.end(), end, {}, &Point::seconds);
    const auto first = last - std::min(count, last - all);
    std::ranges::transform(first, last, std::back_inserter(times), &Point::seconds);
    return first == all ? begin : first->seconds;
}

void LinkHistory::add(const Message& message, const LinkCapacities& capacities, double slowdown) {
    constexpr std::size_t kMaxPoints = 2'000'000, kMinPointsOfCurve = 256;
    const int from = capacities.ownerOfLink(message.from.value),
              to = capacities.ownerOfLink(message.to.value);
    if (from == to) return;
    const auto bytes = static_cast<double>(message.payloadBytes);
    const auto carry = [&](LinkDirection direction, double begin, double end) {
        ByteCurve& curve = curves_[direction];
        curve.add(begin, end, bytes, std::max(kMinPointsOfCurve, kMaxPoints / curves_.size()));
    };
    const ClusterLinks& links = capacities.links();
    const LinkTerms terms = links.between(from, to);
    const double sent = secondsOf(message.begin), arrived = secondsOf(message.stamp.at);
    if (capacities.takesTurns()) {
        for (const LinkDirection end : links.path(from, to)) {
            const LinkTerms own = links.hasServerLink(end.link.index) ? links.terms(end) : terms;
            const double seconds = std::min(arrived - sent, slowdown * bytes / own.bytesPerSecond);
            carry(end, end.outgoing ? sent : arrived - seconds, end.outgoing ? sent + seconds : arrived);
        }
        return;
    }
    // A message waits for the previous one on its connection.
    const double latency = capacities.known() ? std::min(terms.latency, arrived - sent) : 0;
    const double previous = std::exchange(lastArrival_[{message.from.value, message.to.value}], arrived);
    const double shortest = capacities.known() ? bytes / terms.bytesPerSecond : (arrived - sent) / 4;
    const double begin =
        std::min(std::max(sent + latency, previous < arrived ? previous : 0), arrived - shortest);
    const auto cross = [&](int sender, int receiver, double first, double last) {
        for (const LinkDirection end : links.path(sender, receiver))
            end.outgoing ? carry(end, first - latency, last - latency) : carry(end, first, last);
    };
    const auto relay = links.relayOf(from, to);
    if (!relay) return cross(from, to, begin, arrived);
    const double there = 1 / links.between(from, *relay).bytesPerSecond,
                 on = 1 / links.between(*relay, to).bytesPerSecond;
    const double forwarded = std::lerp(begin, arrived, there / (there + on));
    cross(from, *relay, begin, forwarded);
    cross(*relay, to, forwarded, arrived);
}

std::optional<NetworkLink> LinkHistory::busiest(const LinkCapacities& capacities,
                                                std::optional<NetworkLink> current,
                                                const std::function<bool(NetworkLink)>& isOutOfUse) const {
    std::optional<NetworkLink> found;
    double highest = 0;
    for (const auto& [direction, curve] : curves_) {
        double seconds = curve.total() / capacities.of(direction).value_or(kUnknownCapacity);
        if (direction.link == current) seconds *= kBusierMargin * kBusierMargin * kBusierMargin;
        if (seconds <= kBusierMargin * highest || (isOutOfUse && isOutOfUse(direction.link))) continue;
        highest = seconds;
        found = direction.link;
    }
    return found || !isOutOfUse ? found : busiest(capacities, current);
}

std::vector<double> LinkHistory::rates(LinkDirection direction, double begin, double end, int count,
                                       std::optional<double> capacity) const {
    std::vector<double> rates(static_cast<std::size_t>(count));
    const auto curve = curves_.find(direction);
    if (curve == curves_.end() || !(begin < end)) return rates;
    const double seconds = (end - begin) / count;
    double before = curve->second.bytesBy(begin), excess = 0;
    for (std::size_t i = 0; i < rates.size(); ++i) {
        const double after = curve->second.bytesBy(begin + static_cast<double>(i + 1) * seconds);
        const double wanted = after > before ? (after - before) / seconds + excess : 0;
        rates[i] = std::min(wanted, capacity.value_or(wanted));
        excess = wanted - rates[i];
        before = after;
    }
    return rates;
}

}  // namespace rondo::ui
