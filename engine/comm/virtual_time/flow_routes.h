#pragma once

#include <memory>

#include "engine/comm/links.h"
#include "engine/comm/virtual_time/shared_links.h"

namespace rondo {

/// Says which shared links carry the messages of a run.
class FlowRoutes {
  public:
    struct Route {
        SharedLinks::Path path;
        Picoseconds latency{0};
        Picoseconds opens{0};  ///< later than now if a link is cut; LinkState::kNeverOpen if it stays cut
        double slowness = 1;   ///< of a degraded link
    };
    virtual ~FlowRoutes() = default;
    virtual SharedLinks& links() = 0;
    /// For a message that is ready to leave now.
    virtual Route between(Rank from, Rank to) = 0;
    /// A message had this rate from `begin` until now.
    virtual void carried(Rank /*from*/, Rank /*to*/, Picoseconds /*begin*/, double /*bytesPerSecond*/) {}
};

/// The network of a single run with `cluster.link.sharing: fair`. Each rank has a full-duplex NIC, and the
/// ranks of a group share one uplink to the other groups. `faults` may be null, and must outlive the routes.
std::unique_ptr<FlowRoutes> makeFairRoutes(Scheduler& scheduler, const ClusterSpec& cluster, int ranks,
                                           std::uint64_t seed, const LinkState* faults);

}  // namespace rondo
