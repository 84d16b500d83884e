#pragma once

#include <memory>
#include <optional>

#include "engine/comm/links.h"
#include "engine/comm/network_terms.h"
#include "engine/comm/virtual_time/shared_links.h"

namespace rondo {

/// Says which shared links carry the messages of a run.
class FlowRoutes {
  public:
    struct Route {
        SharedLinks::Path path;
        Picoseconds latency{0};
        Picoseconds opens{0};  ///< later than now if a link is cut; LinkState::kNeverOpen if it stays cut
        std::optional<LinkTerms> longPath = {};  ///< the path's terms, if it needs slow start
    };
    virtual ~FlowRoutes() = default;
    virtual SharedLinks& links() = 0;
    /// For a message that is ready to leave now.
    virtual Route between(Rank from, Rank to) = 0;
    /// For messages that another machine receives whole and then forwards: the route on from there.
    virtual std::optional<Route> afterRelay(Rank /*from*/, Rank /*to*/) { return std::nullopt; }
    /// False if Communicator::sendBuffered waits for each message.
    virtual bool overlapsSends() const { return false; }
    /// A message had this rate from `begin` until now.
    virtual void carried(Rank /*from*/, Rank /*to*/, Picoseconds /*begin*/, double /*bytesPerSecond*/) {}
};

/// The network of a single run with fair sharing. The last `servers` ranks are servers.
/// `faults` may be null, and must outlive the routes.
std::unique_ptr<FlowRoutes> makeFairRoutes(Scheduler& scheduler, const ClusterSpec& cluster, int ranks,
                                           std::uint64_t seed, const LinkState* faults, int servers);

}  // namespace rondo
