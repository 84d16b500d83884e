#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "ui/run/store/links.h"

namespace rondo {
struct Message;
}  // namespace rondo

namespace rondo::ui {

/// The bytes that one direction of a link has carried, as a piecewise linear function of time.
class ByteCurve {
  public:
    /// Spreads the bytes evenly over the interval. Transfers may come in any order. Beyond `maxPoints`, the
    /// older part keeps its bytes at a lower resolution.
    void add(double begin, double end, double bytes, std::size_t maxPoints);
    /// O(log points), once the transfers since the last call have been merged in.
    double bytesBy(double seconds) const;
    /// Appends the last `count` times within the interval at which the rate changes. Returns the time from
    /// which they are all of them.
    double appendChanges(double begin, double end, std::ptrdiff_t count, std::vector<double>& times) const;
    double total() const { return total_; }
    std::size_t points() const { return points_.size() + pending_.size(); }

  private:
    struct Point {
        double seconds, value;
    };
    static double interpolate(const std::vector<Point>& points, double seconds);
    void merge() const;
    void thin(std::size_t kept);

    mutable std::vector<Point> points_;   ///< bytes so far, in order of time
    mutable std::vector<Point> pending_;  ///< changes of the rate
    double total_ = 0;
};

/// The traffic on each capacity of a run's network over time, in at most about 32 MB, or 8 kB for each link.
class LinkHistory {
  public:
    /// `slowdown` is that of a degraded link.
    void add(const Message& message, const LinkCapacities& capacities, double slowdown);

    /// The link whose traffic takes the largest fraction of its capacity. `current` stays, unless another one
    /// is clearly busier. A link that `isOutOfUse` is only chosen if no other has traffic. Empty without
    /// traffic.
    std::optional<NetworkLink> busiest(const LinkCapacities& capacities,
                                       std::optional<NetworkLink> current = {},
                                       const std::function<bool(NetworkLink)>& isOutOfUse = {}) const;
    const std::map<LinkDirection, ByteCurve>& curves() const { return curves_; }
    /// The mean bytes per second in each of `count` equal parts of an interval. Only each message's mean rate
    /// is known, so what would exceed the capacity moves on to the next part.
    std::vector<double> rates(LinkDirection direction, double begin, double end, int count,
                              std::optional<double> capacity) const;

  private:
    std::map<LinkDirection, ByteCurve> curves_;
    std::map<LinkId, double> lastArrival_;
};

}  // namespace rondo::ui
