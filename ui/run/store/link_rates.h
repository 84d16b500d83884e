#pragma once

#include <map>
#include <optional>

#include "ui/run/store/links.h"

namespace rondo::ui {

class RunStore;
struct RunInterval;
struct StepPoint;

/// The mean rate of each link during some steps. The picture, the plots and the timeline take every link's
/// load from here. A link's utilisation is the mean over time of the rate in whichever direction is busier
/// at that moment, divided by its bandwidth.
class LinkRates {
  public:
    struct Load {
        LinkDirection direction;  ///< the one that is busier overall
        double bytesPerSecond = 0;
        std::optional<double> capacity;  ///< in bytes per second; empty if it is unlimited or unknown

        std::optional<double> utilisation() const;
    };

    LinkRates() = default;
    /// Of exactly this interval, in run seconds. O(links · log messages), or O(log messages) for `only` one.
    LinkRates(const RunStore& store, double begin, double end, std::optional<NetworkLink> only = {});
    /// The rates that describe an interval. If messages were dropped, an earlier step that is complete stands
    /// in for it, or else the report. If a client that sits out some rounds has the busiest link, they are
    /// those of the last round.
    static LinkRates of(const RunStore& store, const RunInterval& interval);

    /// Empty if the link's bandwidth is unknown, or if nothing was measured.
    std::optional<double> utilisation(NetworkLink link) const;
    /// The link with the highest utilisation. If none has a known bandwidth, the one with the highest rate.
    std::optional<Load> busiest() const;
    /// Its rate is 0 if it has carried nothing.
    Load loadOf(NetworkLink link, const RunStore& store) const;
    bool carriesData(NetworkLink link) const { return loads_.contains(link); }
    /// The interval that the rates describe, in run seconds.
    double begin() const { return begin_; }
    double end() const { return end_; }
    bool isFromReport() const { return isFromReport_; }

  private:
    static LinkRates ofReport(const RunStore& store);
    void add(LinkDirection direction, double bytesPerSecond, const LinkCapacities& capacities);

    std::map<NetworkLink, Load> loads_;
    double begin_ = 0, end_ = 0;
    bool knowsBandwidth_ = false, isFromReport_ = false;
};

/// Set if the run has only the messages that this many of its first ranks have received.
std::optional<int> ranksWithMessages(const RunStore& store);

/// The latest step up to `end` (run seconds) of which no message was dropped; null if none is found.
const StepPoint* latestStepWithAllMessages(const RunStore& store, double end);

}  // namespace rondo::ui
