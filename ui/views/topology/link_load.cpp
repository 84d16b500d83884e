#include "ui/views/topology/link_load.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/results/report.h"
#include "ui/run/store/fault_times.h"

namespace rondo::ui {

namespace {

/// The intervals in which links were busy, within one window of time.
class BusyIntervals {
  public:
    BusyIntervals(double begin, double end) : begin_(begin), end_(end) {}
    void add(LinkId key, double begin, double end) { intervals_[key].emplace_back(begin, end); }

    /// For each link, the fraction of the window that its intervals cover.
    std::map<LinkId, double> fractions() {
        std::map<LinkId, double> covered;
        for (auto& [key, intervals] : intervals_) {
            std::ranges::sort(intervals);
            double seconds = 0, reached = begin_;
            for (const auto& [begin, end] : intervals) {
                seconds += std::max(0.0, std::min(end, end_) - std::max(begin, reached));
                reached = std::max(reached, end);
            }
            covered[key] = seconds / (end_ - begin_);
        }
        return covered;
    }

  private:
    double begin_, end_;
    std::map<LinkId, std::vector<std::pair<double, double>>> intervals_;
};

LinkId unorderedPair(LinkId link) {
    return {std::min(link.from, link.to), std::max(link.from, link.to)};
}

}  // namespace

LinkLoad::LinkLoad(const LinkCapacities& capacities, std::span<const Message> messages, double begin,
                   double end, std::span<const FaultHappened> faults)
    : knowsBandwidth_(capacities.known()) {
    if (!(end > begin)) return;
    std::vector<FaultHappened> degradations;
    std::ranges::copy_if(faults, std::back_inserter(degradations),
                         [](const FaultHappened& fault) { return fault.kind == FaultKind::DegradeLink; });
    const ClusterLinks& cluster = capacities.links();
    std::map<LinkId, double> atFullRate;
    BusyIntervals directed(begin, end), pairs(begin, end), nics(begin, end);
    for (const Message& message : messages) {
        const double sent = secondsOf(message.begin), arrived = secondsOf(message.stamp.at);
        if (arrived <= begin || sent >= end) continue;
        const LinkId link{message.from.value, message.to.value};
        const auto bytes = static_cast<double>(message.payloadBytes);
        if (arrived <= end) rates_[link] += bytes / (end - begin);
        if (!knowsBandwidth_) continue;
        const double seconds =
            bytes / cluster.between(link.from, link.to).bytesPerSecond * slowdownAt(degradations, link, sent);
        directed.add(link, arrived - seconds, arrived);
        pairs.add(unorderedPair(link), arrived - seconds, arrived);
        for (const auto& [rank, outgoing] : {std::pair(link.from, true), {link.to, false}}) {
            const double alone = bytes / cluster.terms({{.index = rank}, outgoing}).bytesPerSecond;
            const double holds = capacities.takesTurns() ? alone : arrived - sent;
            nics.add({rank, rank}, outgoing ? sent : arrived - holds, outgoing ? sent + holds : arrived);
            atFullRate[{rank, rank}] += alone / (end - begin);
        }
    }
    directed_ = directed.fractions();
    pairs_ = pairs.fractions();
    nics_ = nics.fractions();
    for (auto& [nic, busy] : nics_) busy = std::min(busy, atFullRate[nic]);
    sumRates(cluster);
}

// Totals don't say whether the two directions overlap, so the busier one stands for both.
LinkLoad::LinkLoad(const LinkCapacities& capacities, const Report& report)
    : knowsBandwidth_(capacities.known()) {
    if (!(report.seconds > 0)) return;
    const ClusterLinks& cluster = capacities.links();
    for (const LinkReport& entry : report.links) {
        const LinkId link{entry.from.value, entry.to.value};
        const double rate = static_cast<double>(entry.traffic.payloadBytes) / report.seconds;
        rates_[link] = rate;
        directed_[link] = rate / cluster.between(link.from, link.to).bytesPerSecond;
        double& pair = pairs_[unorderedPair(link)];
        pair = std::max(pair, directed_[link]);
    }
    sumRates(cluster);
    nics_ = shared_;
}

void LinkLoad::sumRates(const ClusterLinks& links) {
    std::map<LinkDirection, double> sums;
    for (const auto& [link, rate] : rates_)
        for (const LinkDirection direction : links.path(link.from, link.to)) sums[direction] += rate;
    for (const auto& [direction, rate] : sums) {
        const auto [kind, index] = direction.link;
        if (kind == NetworkLink::Kind::Medium) continue;
        if (kind == NetworkLink::Kind::Machine) busiest_ = std::max(busiest_, rate);
        double& busier = (kind == NetworkLink::Kind::Uplink ? uplinks_ : shared_)[{index, index}];
        busier = std::max(busier, rate / links.terms(direction).bytesPerSecond);
    }
}

std::optional<double> LinkLoad::uplinkUtilisation(int rack) const {
    return lookUp(uplinks_, {rack, rack});
}

std::optional<double> LinkLoad::lookUp(const std::map<LinkId, double>& busy, LinkId key) const {
    if (!knowsBandwidth_ || busy.empty()) return std::nullopt;
    const auto found = busy.find(key);
    return found == busy.end() ? 0 : std::min(1.0, found->second);
}

std::optional<double> LinkLoad::utilisation(LinkId link) const {
    return lookUp(directed_, link);
}

std::optional<double> LinkLoad::pairUtilisation(LinkId link) const {
    return lookUp(pairs_, unorderedPair(link));
}

std::optional<double> LinkLoad::nicUtilisation(int rank) const {
    return lookUp(nics_, {rank, rank});
}

std::optional<double> LinkLoad::sharedUtilisation(int rank) const {
    return lookUp(shared_, {rank, rank});
}

double LinkLoad::bytesPerSecond(LinkId link) const {
    const auto found = rates_.find(link);
    return found == rates_.end() ? 0 : found->second;
}

}  // namespace rondo::ui
