#pragma once

#include <span>
#include <utility>
#include <vector>

#include "engine/comm/collectives/collective_cost.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

/// Which all-reduce the workers of a run use, and which of them form the groups of a hierarchical one: racks,
/// or equal sites in any numbering. The workers, the predictions and the pictures all ask it.
class CollectivePlan {
  public:
    CollectivePlan(Collective chosen, const ClusterSpec& cluster, int workers);

    /// Resolves Auto to the collective with the lowest estimated time for a message of this size.
    Collective collectiveFor(double bytes) const;
    /// The closed forms' view of the network. With sites it has their group size, but not their links.
    const NetworkTerms& network() const { return network_; }
    /// The workers group by group; empty if that is the order of their numbers.
    std::span<const Rank> order() const { return order_; }

    // As the functions of collective_cost.h and collectives.h.
    std::int64_t bytesSent(Collective collective, std::int64_t elements, Rank rank) const;
    std::vector<DirectedLink> links(Collective collective, std::size_t maxLinks) const;
    void allReduce(Collective collective, Communicator& comm, Values values, CollectiveTraits traits) const;

  private:
    bool isReordered(Collective collective) const {
        return collective == Collective::Hierarchical && !order_.empty();
    }
    void estimateOnSites(const ClusterSpec& cluster);

    Collective chosen_;
    NetworkTerms network_;
    std::vector<Rank> order_;
    std::vector<Rank> positions_;  ///< of each worker in order_
    /// For Auto on sites. A collective takes as long as the slowest of its terms.
    std::vector<std::pair<Collective, std::vector<LinkTerms>>> estimates_;
};

}  // namespace rondo
