#include "net/data/fair_flows.h"

#include <algorithm>
#include <boost/container/flat_set.hpp>
#include <limits>

namespace rondo::net {

namespace {

std::span<const std::uint32_t> linksOf(const FairFlow& flow) {
    return std::span(flow.links).first(flow.linkCount);
}

/// The first flow of each connection that is ready at `now`.
std::vector<FairFlow*> activeFlows(std::vector<FairFlow>& flows, double now) {
    std::vector<FairFlow*> active;
    boost::container::flat_set<std::int32_t> connections;
    for (FairFlow& flow : flows) {
        if (flow.ready > now) break;
        if (connections.insert(flow.connection).second) active.push_back(&flow);
    }
    return active;
}

/// Progressive filling: the flows with the lowest limit get it, and what they cannot use goes to the others.
void assignRates(std::vector<FairFlow*> open, std::span<const double> capacities) {
    constexpr double kSameRate = 1 + 1e-9;
    std::vector<double> left(capacities.begin(), capacities.end());
    std::vector<int> users(left.size());
    for (const FairFlow* flow : open)
        for (const std::uint32_t link : linksOf(*flow)) ++users[link];
    while (!open.empty()) {
        double lowest = std::numeric_limits<double>::infinity();
        for (FairFlow* flow : open) {
            flow->rate = flow->maxRate;
            for (const std::uint32_t link : linksOf(*flow))
                flow->rate = std::min(flow->rate, left[link] / users[link]);
            lowest = std::min(lowest, flow->rate);
        }
        std::erase_if(open, [&](const FairFlow* flow) {
            if (flow->rate > lowest * kSameRate) return false;
            for (const std::uint32_t link : linksOf(*flow)) {
                left[link] -= flow->rate;
                --users[link];
            }
            return true;
        });
    }
}

}  // namespace

double SettledTime::advance() {
    return reached_ = std::max(reached_, std::ranges::min(latest_));
}

void advanceFlows(std::vector<FairFlow>& flows, std::span<const double> capacities, double now, double until,
                  const FlowObserver& observer) {
    constexpr double kEnded = -1;
    while (!flows.empty() && now < until) {
        const std::vector<FairFlow*> active = activeFlows(flows, now);
        for (const FairFlow* flow : active)
            if (flow->rate == 0) observer.begins(flow->id, now);
        assignRates(active, capacities);
        const auto endOf = [now](const FairFlow* flow) { return now + flow->bytesLeft / flow->rate; };
        const auto waiting = std::ranges::upper_bound(flows, now, {}, &FairFlow::ready);
        double next = waiting == flows.end() ? until : std::min(until, waiting->ready);
        for (const FairFlow* flow : active) next = std::min(next, endOf(flow));
        for (FairFlow* flow : active) {
            if (endOf(flow) > next) {
                flow->bytesLeft = std::max(0.0, flow->bytesLeft - flow->rate * (next - now));
                continue;
            }
            observer.ends(flow->id, next);
            flow->bytesLeft = kEnded;
        }
        std::erase_if(flows, [](const FairFlow& flow) { return flow.bytesLeft == kEnded; });
        now = next;
    }
}

}  // namespace rondo::net
