#pragma once

#include <utility>

#include "engine/estimate/delay.h"
#include "engine/estimate/limiting_links.h"

namespace rondo {

/// A delay is the bottleneck if it takes this fraction of the run. The threshold is higher for costs that
/// every distributed run has than for a single rank or a site's link that holds up the others. A limiting
/// link may cost only a fifth of what the whole network does, so the other shared links lie in between.
inline double thresholdOf(const Delay& delay) {
    if (!delay.parts.empty() && isSharedLink(delay.parts.front()))
        return delay.parts.front().site ? 0.1 : 0.15;
    return delay.rank && delay.kind != BottleneckKind::Server ? 0.1 : 0.2;
}

/// Keeps the longest of the delays that reach their threshold; of equal ones, the first. As long as none
/// does, it keeps the longest of the others in Delay::minor.
class LongestDelay {
  public:
    explicit LongestDelay(double stepSeconds) : stepSeconds_(stepSeconds) {}
    /// True if it is now the longest.
    bool consider(Delay delay) {
        if (delay.stepSeconds < thresholdOf(delay) * stepSeconds_) {
            considerMinor(delay.minor.value_or(MinorDelay{delay.kind, delay.rank, delay.stepSeconds}));
            return false;
        }
        const bool isLonger = delay.stepSeconds > kTolerance * longest_.stepSeconds;
        if (isLonger) longest_ = std::move(delay);
        return isLonger;
    }
    bool found() const { return longest_.kind != BottleneckKind::None; }
    const Delay& delay() const { return longest_; }

  private:
    static constexpr double kTolerance = 1.000001, kNegligibleFraction = 0.01;

    void considerMinor(const MinorDelay& minor) {
        const double toExceed =
            longest_.minor ? longest_.minor->stepSeconds : kNegligibleFraction * stepSeconds_;
        if (!found() && minor.stepSeconds > kTolerance * toExceed) longest_.minor = minor;
    }

    double stepSeconds_;
    Delay longest_;
};

}  // namespace rondo
