#pragma once

#include <boost/container/static_vector.hpp>
#include <compare>
#include <limits>
#include <optional>
#include <vector>

#include "engine/base/ids.h"
#include "engine/comm/network_terms.h"

namespace rondo {

/// One capacity of a network.
struct NetworkLink {
    enum class Kind {
        Machine,  ///< the full-duplex link of the worker or server whose rank is `index`
        Uplink,   ///< the full-duplex uplink of rack `index`; with fifo, of rank `index`
        Medium    ///< what all transfers share, as in Wi-Fi; it has only an outgoing direction
    };
    Kind kind = Kind::Machine;
    int index = 0;
    auto operator<=>(const NetworkLink&) const = default;  // NOLINT(modernize-use-nullptr): no pointer
};

struct LinkDirection {
    NetworkLink link;
    bool outgoing = true;
    auto operator<=>(const LinkDirection&) const = default;  // NOLINT(modernize-use-nullptr): no pointer
};

/// The capacities that a cluster's settings describe. The simulator, the predictions and the pictures all
/// take them from here.
class ClusterLinks {
  public:
    using Path = boost::container::static_vector<LinkDirection, 5>;

    /// The ranks from `firstServer` on are servers.
    explicit ClusterLinks(const ClusterSpec& cluster, int firstServer = std::numeric_limits<int>::max());
    /// For a run whose servers follow its workers.
    static ClusterLinks of(const RunSpec& spec) {
        return ClusterLinks(spec.cluster, static_cast<int>(spec.workers));
    }

    /// The outgoing direction of a rank's link; for kNone, the default link.
    LinkTerms nic(int rank) const { return machine(rank).out; }
    LinkTerms terms(LinkDirection direction) const;
    /// The lowest bandwidth and the highest latency on the direct way from one rank to another.
    LinkTerms between(int from, int to) const;
    /// The link with that bandwidth. Of equal ones, a worker's comes first, and then the sender's.
    NetworkLink narrowest(int from, int to) const;
    /// The capacities that a direct transfer competes for. Without fair sharing, each rank has an uplink
    /// of its own.
    Path path(int from, int to) const;

    /// True for a server with `cluster.server_link`, which connects it to the switch between the racks.
    bool hasServerLink(int rank) const { return server_ && rank >= firstServer_; }
    /// kNone outside of racks. Two switches are two racks, of which the first has the servers.
    int rackOf(int rank) const {
        if (hasSecondSwitch_) return machine(rank).secondSwitch ? 1 : 0;
        return rackSize_ > 0 && !hasServerLink(rank) ? rank / rackSize_ : kNone;
    }
    /// An upper bound of the number of racks that these ranks are in.
    int racksOf(int ranks) const {
        if (hasSecondSwitch_) return 2;
        return rackSize_ > 0 ? ranks / rackSize_ + 1 : 0;
    }
    int rackSize() const { return rackSize_; }
    /// The rank through whose link the messages between two workers are relayed, if they are. The run need
    /// not have that rank.
    std::optional<int> relayOf(int from, int to) const;

  private:
    struct Machine {
        LinkTerms out, in;
        bool relayed = false, secondSwitch = false;
    };
    const Machine& machine(int rank) const;

    Machine default_;
    std::optional<Machine> server_;
    std::vector<Machine> workers_;  ///< up to the last overridden rank
    LinkTerms uplink_;
    std::optional<LinkTerms> medium_;
    int firstServer_, rackSize_ = 0;
    bool sharesUplinks_, hasSecondSwitch_ = false;
};

/// True if a worker or server has another latency or bandwidth than `cluster.link`.
bool hasUnequalNics(const ClusterSpec& cluster);
/// True if federated clients compete for their server's link. Otherwise it is unlimited.
bool limitsFederatedServer(const ClusterSpec& cluster);
/// The cluster that real links are slowed down to. As in a simulation, a federated server's link is
/// unlimited with fifo.
ClusterSpec shapedClusterOf(const RunSpec& spec);

}  // namespace rondo
