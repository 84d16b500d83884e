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
        Uplink,   ///< the full-duplex uplink of site `index`; with fifo, of rank `index`
        /// What transfers share, as in Wi-Fi: all of them for `index` 0, and otherwise those with an end in
        /// site `index` − 1. It has only an outgoing direction.
        Medium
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
/// take them from here. Each machine is on the common switch or in a site, which has an uplink to that switch
/// and may have a medium. Racks are sites of consecutive ranks.
class ClusterLinks {
  public:
    using Path = boost::container::static_vector<LinkDirection, 7>;

    /// The ranks from `firstServer` on are servers. If `sitesAggregate`, there is only one, and the sites'
    /// aggregators follow it. Each has the default link.
    explicit ClusterLinks(const ClusterSpec& cluster, int firstServer = std::numeric_limits<int>::max(),
                          bool sitesAggregate = false);
    /// For a run whose servers follow its workers.
    static ClusterLinks of(const RunSpec& spec);

    /// For the ranks that a run's traffic is counted by, which in a federated run are its clients.
    static ClusterLinks ofTraffic(const RunSpec& spec);

    /// The outgoing direction of a rank's link; for kNone, the default link.
    LinkTerms nic(int rank) const { return machine(rank).out; }
    LinkTerms terms(LinkDirection direction) const;
    /// The lowest bandwidth on the direct way from one rank to another. Its latency is that of the uplinks,
    /// or of either rank's link if that is higher.
    LinkTerms between(int from, int to) const;
    /// The latencies of two sites add up, whereas that of a rack's uplink holds from rack to rack.
    double uplinkLatency(int from, int to) const;
    /// The link with that bandwidth. Of equal ones, a worker's comes first, and then the sender's.
    NetworkLink narrowest(int from, int to) const;
    /// The capacities that a direct transfer competes for. Without fair sharing, each rank has an uplink
    /// of its own.
    Path path(int from, int to) const;

    /// True for a server with `cluster.server_link`, which connects it to the switch between the racks.
    bool hasServerLink(int rank) const { return server_ && rank >= firstServer_ && !isAggregator(rank); }
    bool isAggregator(int rank) const { return sitesAggregate_ && rank > firstServer_; }
    /// kNone on the switch.
    int siteOf(int rank) const {
        if (rackSize_ > 0) return hasServerLink(rank) ? kNone : rank / rackSize_;
        if (isAggregator(rank)) return rank - firstServer_ - 1;
        return rank >= firstServer_ ? serverSite_ : machine(rank).site;
    }
    /// An upper bound of the number of sites that these ranks are in.
    int sitesOf(int ranks) const {
        return rackSize_ > 0 ? ranks / rackSize_ + 1 : static_cast<int>(sites_.size());
    }
    /// The site with the slower of the uplinks between two ranks; kNone if there is none.
    int slowerSite(int from, int to) const;
    /// The rank through whose link the messages between two workers are relayed, if they are. The run need
    /// not have that rank.
    std::optional<int> relayOf(int from, int to) const;

  private:
    struct Machine {
        LinkTerms out, in;
        bool relayed = false;
        int site = kNone;
    };
    struct Site {
        LinkTerms out, in;
        std::optional<LinkTerms> medium = {};
    };
    void readSites(const ClusterSpec& cluster);
    Machine& ownMachine(std::int64_t worker);
    const Machine& machine(int rank) const;
    const Site& site(int index) const;

    Machine default_;
    std::optional<Machine> server_;
    std::vector<Machine> workers_;  ///< up to the last rank that differs from default_
    std::vector<Site> sites_;
    Site rack_;  ///< every site that sites_ does not list
    std::optional<LinkTerms> medium_;
    int firstServer_, serverSite_ = kNone, rackSize_ = 0;
    bool sharesUplinks_, sitesAggregate_;
};

/// True if a worker or server has another latency or bandwidth than `cluster.link`.
bool hasUnequalNics(const ClusterSpec& cluster);
/// True if the run's only traffic goes round one ring of all workers, without compression.
bool hasOneRing(const RunSpec& spec);
/// True if such a ring has each link to itself and needs no slow start, so that fair and fifo give it the
/// same times.
bool sharesNoLink(const RunSpec& spec);
/// The cluster that real links are slowed down to.
ClusterSpec shapedClusterOf(const RunSpec& spec);

}  // namespace rondo
