#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <tuple>
#include <vector>

#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/runtime.h"
#include "engine/comm/slow_start.h"
#include "engine/estimate/dry_ranks.h"

namespace rondo {

/// The simulated network as a dry run uses it. It limits the cost of the simulation, and computes the timing
/// of a large ring by a recurrence, which is much cheaper than sending its messages (ring_shortcut.h).
class DryNetwork {
  public:
    /// `runtime` runs in simulated time and must outlive the network.
    DryNetwork(Runtime& runtime, const ClusterSpec& cluster, std::int64_t maxCost, const DrySteps& steps);
    ~DryNetwork();

    Communicator& communicator(Rank rank, Lane lane);
    /// A message costs 1. Throws std::runtime_error once the total exceeds `maxCost`.
    void addCost(std::int64_t cost);
    std::int64_t cost() const { return cost_; }
    /// Empty unless the steps are traced.
    std::vector<ComputedRing> takeRings() { return std::move(computed_); }

  private:
    class Endpoint;
    /// A ring that some of its members have entered.
    struct Ring {
        std::vector<double> clocks;  ///< seconds, by position in the ring
        std::size_t entered = 0;
    };
    /// The link from a member of a ring to the next.
    LinkTerms linkOfRing(Rank from, Rank to) const {
        return sharesOfRing_.empty() ? links_.between(from.value, to.value) : sharesOfRing_[from.index()];
    }
    /// Advances each member's clock from its entry to the end of its N−1 ring steps.
    void advance(std::vector<double>& clocks, std::span<const Rank> members, double bytes);
    /// The connection from a member to the next, on a path with slow start.
    struct LongLink {
        std::size_t member;
        LinkTerms path;
        CongestionWindow* window;
    };
    std::vector<LongLink> longLinksOf(std::span<const Rank> members, double bytes);

    Runtime& runtime_;
    const ClusterLinks links_;
    const bool sendsRings_, ringsStartSlowly_, isTraced_;
    const double jitter_;  ///< seconds
    Random random_{0};
    const std::int64_t maxCost_;
    std::int64_t cost_ = 0;
    std::vector<Rank> allRanks_;
    std::vector<LinkTerms> sharesOfRing_;                 ///< of the ring of all ranks, if there are sites
    std::vector<std::unique_ptr<Endpoint>> endpoints_;    ///< at rank · 2 + lane
    std::map<std::tuple<Rank, Rank, Lane>, Ring> rings_;  ///< by the first two members
    std::map<std::pair<Rank, Rank>, CongestionWindow> windows_;
    std::vector<ComputedRing> computed_;
};

}  // namespace rondo
