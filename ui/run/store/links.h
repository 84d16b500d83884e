#pragma once

#include <QtGlobal>
#include <compare>
#include <optional>
#include <vector>

#include "engine/comm/cluster_links.h"

namespace rondo::ui {

/// One direction of a link between two ranks.
struct LinkId {
    int from = 0, to = 0;
    auto operator<=>(const LinkId&) const = default;  // NOLINT(modernize-use-nullptr): there is no pointer
};

/// What was sent over a link in one direction.
struct LinkCounter {
    qint64 payloadBytes = 0, messages = 0;
};

/// Bandwidths of a simulated cluster in bytes per second. Clients all have the default link.
class LinkCapacities {
  public:
    LinkCapacities() = default;
    explicit LinkCapacities(const RunSpec& spec);
    /// Empty without a cluster, for clients with devices, and if messages are pure delay.
    std::optional<double> of(LinkId link) const;
    /// The sum over the NICs of that many ranks.
    std::optional<double> total(int ranks) const;

  private:
    std::optional<ClusterLinks> links_;
};

/// Bytes that arrived in each interval of run time. With more than 512 intervals their length doubles, so
/// that drawing them always costs the same.
struct RateHistory {
    static constexpr std::size_t kMostBins = 512;
    double binSeconds = 1e-3;
    std::vector<double> bytes;

    void add(double seconds, double amount);
    /// Spreads the bytes of a transfer evenly over its time, so that a long message makes no spike.
    void add(double begin, double end, double amount);
};

}  // namespace rondo::ui
