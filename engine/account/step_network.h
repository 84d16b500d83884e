#pragma once

#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/comm/cluster_links.h"
#include "engine/results/step_trace.h"

namespace rondo {

/// A sender and a receiver.
using RankPair = std::pair<int, int>;

/// What one direction of a link carries in a step.
struct LinkWork {
    LinkDirection direction;
    double bytesPerSecond = 0, bytes = 0, messages = 0;
    std::int64_t connections = 0;
    double smallest = HUGE_VAL, largest = 0;  ///< the bytes of one connection

    double seconds() const { return bytes / bytesPerSecond; }
    bool isEven() const { return largest < 1.01 * smallest; }
};

/// The links of a run with the traffic of one step, and the names of its links and ranks. The ranks of a
/// federated run are its clients, its server and its aggregators.
class StepNetwork {
  public:
    /// `run` must outlive it.
    StepNetwork(const ResolvedRun& run, const std::map<RankPair, PairTraffic>& connections);

    /// Empty if messages occupy no link.
    std::vector<LinkDirection> pathOf(RankPair ends) const;
    /// The latency and the bandwidth of a message that has its path to itself.
    LinkTerms termsOf(RankPair ends) const;
    /// The link that sets a transfer's pace: the narrowest, or the busiest if the transfer has been slower
    /// than that.
    std::optional<LinkDirection> limitOf(RankPair ends, bool isShared) const;
    LinkWork loadOf(LinkDirection direction) const;
    const std::map<LinkDirection, LinkWork>& loads() const { return loads_; }

    int workers() const;
    bool isServer(const NetworkLink& link) const;
    int siteOfUplink(const NetworkLink& link) const;
    /// These are worded as within a sentence.
    std::string nameOfWorker(int rank) const;
    std::string nameOfLink(const NetworkLink& link) const;
    /// For several links that are like this one: "the clients' links".
    std::string nameOfLinksLike(const NetworkLink& link) const;

  private:
    double rateOf(LinkDirection direction) const;
    std::string nameOfSite(int site) const;

    const RunSpec& spec_;
    const ClusterLinks links_;
    const std::vector<std::string> titles_;
    std::vector<DeviceProfile> devices_;
    std::map<LinkDirection, LinkWork> loads_;
};

/// Capitalises such a name, unless it begins with that of a machine or a client.
std::string asSubject(const std::string& name);

}  // namespace rondo
