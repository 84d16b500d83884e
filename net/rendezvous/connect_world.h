#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/timeouts.h"
#include "engine/events/event.h"
#include "engine/spec/run_spec.h"
#include "engine/training/messages/rank_messages.h"
#include "net/data/ws_network.h"
#include "net/membership/host_place.h"

namespace rondo::net {

class PeerListener;

/// What a rank must know to connect with the others of its world.
struct WorldPlan {
    Rank rank;
    int worldSize = 1;
    std::uint32_t generation = 0;
    /// The other ranks. This rank doesn't dial one without a host, but waits for it, here or at the relay.
    std::vector<PeerPlace> peers;
    std::vector<Lane> lanes{Lane::Compute};  ///< the same on every rank
    std::function<Nanoseconds()> now;        ///< run time; called on the threads of both lanes
    DataLimits limits;
    /// Slows the links down to this cluster's, with `seed` for their jitter; none: full speed.
    std::optional<ClusterSpec> shaped;
    /// Names the LinkTable of ranks on one computer that share uplinks or media; empty if they share none.
    std::string linkTable;
    std::uint64_t seed = 0;
    int servers = 0;       ///< they are the last ranks
    bool fullMesh = true;  ///< false: `peers` has only the ranks that this one exchanges messages with
    /// The peers that are connected only when one of the two ranks needs the other.
    std::set<Rank> deferred = {};
    /// Called for each peer that is connected at the start, and on a lane's thread for each later connection.
    std::function<void(Rank, const PeerRoute&)> routeChosen = {};
    /// The longest wait without progress.
    std::chrono::milliseconds deadline = timeouts().noProgress;
    /// Changes while bytes move to or from any rank, which may be receiving its data or state.
    std::function<std::int64_t()> progress = [] { return 0; };
    /// After this time the rank that should be dialled dials too: a firewall may allow one direction only.
    std::chrono::milliseconds reverseAfter{1'500};
    /// For ranks that aren't reached in either direction after `relayAfter`, or have no address; none: they
    /// can't be reached.
    std::optional<RelayAccess> relay;
    std::chrono::milliseconds relayAfter{4'000};
    std::stop_token stop;  ///< ends the call with Cancelled
    /// This computer's clock minus the host's. With it, the transfers are sampled (LinkMonitor::transfers).
    std::optional<Nanoseconds> clockOffset = {};
    double slowMotion = 1;  ///< real time divided by run time
};

/// Connects each pair of ranks once per lane. One rank of a pair dials; if that fails the other dials too,
/// and finally both open a relay connection to the host. Blocks until all but the deferred peers are
/// connected. Throws CommError: Deadline (with the missing ranks and reasons) or Cancelled;
/// std::invalid_argument if a rank is missing from the plan or a key doesn't have 32 bytes.
///
/// Thread: the rank's own. Ranks of one process may share `listener`. Once it is gone, no peer can dial this
/// rank.
std::unique_ptr<WsNetwork> connectWorld(PeerListener& listener, const WorldPlan& plan);

}  // namespace rondo::net
