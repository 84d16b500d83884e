#pragma once

#include <map>

#include "engine/comm/cluster_links.h"

namespace rondo {

/// The bytes that some messages put on each capacity of a network.
class LinkLoads {
  public:
    /// `links` must outlive the loads.
    explicit LinkLoads(const ClusterLinks& links) : links_(links) {}

    /// A relayed message loads both of its legs.
    void add(int from, int to, double bytes);
    double bytesOn(LinkDirection direction) const;
    /// The time that this capacity needs for its bytes.
    double secondsOn(LinkDirection direction) const;
    /// The same for the busiest capacity between two ranks.
    double secondsBetween(int from, int to) const;

  private:
    const ClusterLinks& links_;
    std::map<LinkDirection, double> bytes_;
};

/// The link from each rank to the next in a ring of all `ranks`. Its bandwidth is the share that it gets
/// while all ranks send at once.
std::vector<LinkTerms> sharesOfRing(const ClusterLinks& links, int ranks);

}  // namespace rondo
