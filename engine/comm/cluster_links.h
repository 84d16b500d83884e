#pragma once

#include <vector>

#include "engine/comm/network_terms.h"

namespace rondo {

/// α and β between any two ranks of a simulated cluster, with its overrides and racks. The rules are those of
/// NetworkModel: between two unequal NICs, the lower bandwidth and the higher latency apply.
class ClusterLinks {
  public:
    explicit ClusterLinks(const ClusterSpec& cluster);
    /// Servers, and workers without an override, have the default NIC.
    LinkTerms nic(int rank) const;
    LinkTerms between(int from, int to) const;

  private:
    LinkTerms default_, acrossRacks_;
    std::vector<LinkTerms> nics_;  ///< up to the last overridden rank
    int rackSize_ = 0;
};

/// True if an override changes the latency or bandwidth of a worker's NIC.
bool hasUnequalNics(const ClusterSpec& cluster);

}  // namespace rondo
