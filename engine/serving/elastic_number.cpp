#include "engine/serving/elastic_number.h"

#include <algorithm>
#include <cmath>

namespace rondo {

/// Requests that may wait for each replica before another one starts.
double ElasticNumber::mostForEach() const {
    if (spec_.by == ScalingMetric::Queue) return spec_.waiting;
    if (secondsEach_ <= 0) return 1e300;  // nothing is known yet
    // Half of the target, since the queue grows on while a replica starts up.
    return spec_.targetMs * 1e-3 / 2 / secondsEach_;
}

bool ElasticNumber::needsAnother(std::int64_t waiting, int running) const {
    return running < spec_.least || static_cast<double>(waiting) > mostForEach() * running;
}

int ElasticNumber::inUse(std::int64_t waiting, int ready) const {
    if (!follows()) return ready;
    // One more only when a little waits: else each would get a request now and then, and none would ever end.
    constexpr double kLittle = 1.0 / 8;  // of the queue that would start another
    const double needed = std::ceil(static_cast<double>(waiting) / std::max(mostForEach() * kLittle, 1e-9));
    return static_cast<int>(std::clamp<double>(needed, std::min<double>(ready, spec_.least), ready));
}

}  // namespace rondo
