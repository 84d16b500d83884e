#pragma once

#include <map>
#include <optional>
#include <span>

#include "engine/events/event.h"
#include "ui/run/store/links.h"

namespace rondo {
struct Report;
}

namespace rondo::ui {

/// How busy the links were during an interval. Utilisation is the fraction of the time in which a link
/// carried data, from 0 to 1. It is only known where the bandwidth is: in a simulated, shaped or measured
/// cluster.
class LinkLoad {
  public:
    LinkLoad() = default;
    /// From the messages that overlap [begin, end), in run seconds. O(n log n) in their number.
    LinkLoad(const LinkCapacities& capacities, std::span<const Message> messages, double begin, double end,
             std::span<const FaultHappened> faults = {});
    /// From a report's totals, for runs that are too large to publish their messages.
    LinkLoad(const LinkCapacities& capacities, const Report& report);

    bool empty() const { return rates_.empty(); }
    std::optional<double> utilisation(LinkId link) const;      ///< of one direction
    std::optional<double> pairUtilisation(LinkId link) const;  ///< data flows in either direction
    std::optional<double> nicUtilisation(int rank) const;      ///< the rank sends or receives
    /// Of the busier direction of the rank's NIC, which all its links share.
    std::optional<double> sharedUtilisation(int rank) const;
    std::optional<double> uplinkUtilisation(int rack) const;  ///< the same for a shared uplink
    double bytesPerSecond(LinkId link) const;
    /// The most that any machine sends or receives, to or from all of its peers together.
    double busiestBytesPerSecond() const { return busiest_; }

  private:
    void sumRates(const ClusterLinks& links);
    std::optional<double> lookUp(const std::map<LinkId, double>& busy, LinkId key) const;

    bool knowsBandwidth_ = false;
    double busiest_ = 0;
    std::map<LinkId, double> rates_, directed_, pairs_, nics_, shared_, uplinks_;
};

}  // namespace rondo::ui
