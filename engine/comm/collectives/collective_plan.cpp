#include "engine/comm/collectives/collective_plan.h"

#include <algorithm>
#include <limits>

#include "engine/comm/link_loads.h"
#include "engine/comm/sub_communicator.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Adds up the rounds of a collective. A round's messages travel at the same time, and share their links.
class RoundSum {
  public:
    explicit RoundSum(const ClusterLinks& links) : links_(links) {}

    /// `count` rounds, in which each pair carries `fraction` of the values.
    void add(std::span<const DirectedLink> pairs, double fraction, int count) {
        LinkLoads loads(links_);
        for (const auto& [from, to] : pairs) loads.add(from.value, to.value, fraction);
        double latency = 0, secondsPerByte = 0;
        for (const auto& [from, to] : pairs) {
            latency = std::max(latency, links_.between(from.value, to.value).latency);
            secondsPerByte = std::max(secondsPerByte, loads.secondsBetween(from.value, to.value));
        }
        latency_ += count * latency;
        secondsPerByte_ += count * secondsPerByte;
    }
    void addThereAndBack(std::vector<DirectedLink> pairs, double fraction) {
        add(pairs, fraction, 1);
        for (auto& [from, to] : pairs) std::swap(from, to);
        add(pairs, fraction, 1);
    }
    LinkTerms total() const { return {latency_, 1 / secondsPerByte_}; }

  private:
    const ClusterLinks& links_;
    double latency_ = 0, secondsPerByte_ = 0;
};

/// A ring step takes as long as its slowest link is busy, or as the average link takes with its latency.
std::vector<LinkTerms> termsOfRing(const ClusterLinks& links, int ranks) {
    double latency = 0, secondsPerByte = 0, slowest = 0;
    for (const LinkTerms& share : sharesOfRing(links, ranks)) {
        latency += share.latency / ranks;
        secondsPerByte += 1 / share.bytesPerSecond / ranks;
        slowest = std::max(slowest, 1 / share.bytesPerSecond);
    }
    const double steps = 2.0 * (ranks - 1);
    return {{steps * latency, ranks / (steps * secondsPerByte)}, {0, ranks / (steps * slowest)}};
}

LinkTerms termsOfHalvingDoubling(const ClusterLinks& links, int ranks) {
    const Fold fold(ranks);
    RoundSum sum(links);
    std::vector<DirectedLink> pairs;
    pairs.reserve(static_cast<std::size_t>(ranks));
    for (int pair = 0; pair < fold.pairs; ++pair) pairs.emplace_back(Rank{2 * pair}, Rank{2 * pair + 1});
    sum.addThereAndBack(pairs, 1);
    for (int distance = 1; distance < fold.power; distance *= 2) {
        pairs.clear();
        for (int me = 0; me < fold.power; ++me)
            pairs.emplace_back(Rank{fold.rankAt(me)}, Rank{fold.rankAt(me ^ distance)});
        sum.add(pairs, static_cast<double>(distance) / fold.power, 2);
    }
    return sum.total();
}

LinkTerms termsOfTree(const ClusterLinks& links, int ranks) {
    RoundSum sum(links);
    for (int reach = 1; reach < ranks; reach *= 2) {
        std::vector<DirectedLink> pairs;
        for (int parent = 0; parent + reach < ranks; parent += 2 * reach)
            pairs.emplace_back(Rank{parent + reach}, Rank{parent});
        sum.addThereAndBack(std::move(pairs), 1);
    }
    return sum.total();
}

LinkTerms termsOfHierarchical(const ClusterLinks& links, std::span<const DirectedLink> pairs, int ranks,
                              int groupSize) {
    std::vector<DirectedLink> inside, across;
    for (const DirectedLink& pair : pairs)
        (links.siteOf(pair.first.value) == links.siteOf(pair.second.value) ? inside : across).push_back(pair);
    RoundSum sum(links);
    sum.add(inside, 1.0 / groupSize, 2 * (groupSize - 1));
    sum.add(across, 1.0 / ranks, 2 * (ranks / groupSize - 1));
    return sum.total();
}

}  // namespace

CollectivePlan::CollectivePlan(Collective chosen, const ClusterSpec& cluster, int workers)
    : chosen_(chosen), network_(networkTermsOf(cluster, workers)) {
    const bool choosesBySites = chosen == Collective::Auto && sharesFairly(cluster);
    if (choosesBySites && hasUplinks(cluster) && network_.grouped()) estimateOnSites(cluster);
    if (!sitesGroupWorkers(cluster) || (chosen != Collective::Hierarchical && !choosesBySites)) return;
    network_.groupSize = groupsOfSites(cluster, workers).size;
    if (std::vector<Rank> order = workersBySite(cluster, workers); !std::ranges::is_sorted(order))
        order_ = std::move(order);
    positions_.resize(order_.size());
    for (Rank position{0}; position.index() < order_.size(); ++position.value)
        positions_[order_[position.index()].index()] = position;
    if (choosesBySites && workers > 1) estimateOnSites(cluster);
}

void CollectivePlan::estimateOnSites(const ClusterSpec& cluster) {
    const int ranks = network_.ranks;
    const ClusterLinks all(cluster, ranks);
    estimates_ = {{Collective::Ring, termsOfRing(all, ranks)},
                  {Collective::HalvingDoubling, {termsOfHalvingDoubling(all, ranks)}},
                  {Collective::Tree, {termsOfTree(all, ranks)}}};
    if (!network_.grouped() || network_.groupSize == 1 || ranks % network_.groupSize != 0) return;
    const auto pairs = links(Collective::Hierarchical, std::numeric_limits<std::size_t>::max());
    estimates_.push_back(
        {Collective::Hierarchical, {termsOfHierarchical(all, pairs, ranks, network_.groupSize)}});
}

Collective CollectivePlan::collectiveFor(double bytes) const {
    if (chosen_ != Collective::Auto) return chosen_;
    if (estimates_.empty()) return fastestCollective(bytes, network_);
    const auto seconds = [bytes](const auto& estimate) {
        double slowest = 0;
        for (const LinkTerms& terms : estimate.second) slowest = std::max(slowest, terms.seconds(bytes));
        return slowest;
    };
    return std::ranges::min_element(estimates_, {}, seconds)->first;
}

std::int64_t CollectivePlan::bytesSent(Collective collective, std::int64_t elements, Rank rank) const {
    const Rank position = isReordered(collective) ? positions_[rank.index()] : rank;
    return rondo::bytesSent(collective, elements, position, network_.ranks, network_.groupSize);
}

std::vector<DirectedLink> CollectivePlan::links(Collective collective, std::size_t maxLinks) const {
    std::vector<DirectedLink> all = linksOf(collective, network_.ranks, network_.groupSize, maxLinks);
    if (!isReordered(collective)) return all;
    for (DirectedLink& link : all) link = {order_[link.first.index()], order_[link.second.index()]};
    std::ranges::sort(all);
    return all;
}

void CollectivePlan::allReduce(Collective collective, Communicator& comm, Values values,
                               CollectiveTraits traits) const {
    if (!isReordered(collective)) return allReduceBy(collective, comm, values, network_.groupSize, traits);
    SubCommunicator bySite(comm, order_);
    hierarchicalAllReduce(bySite, values, network_.groupSize, traits);
}

}  // namespace rondo
