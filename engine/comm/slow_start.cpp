#include "engine/comm/slow_start.h"

#include <algorithm>

#include "engine/spec/link_sharing.h"

namespace rondo {

bool startsSlowly(double latency) {
    constexpr std::chrono::milliseconds kMinRoundTrip{2};
    return picosecondsOf(2 * latency) >= kMinRoundTrip;
}

bool hasLongPaths(const ClusterSpec& cluster) {
    if (!sharesFairly(cluster)) return false;
    double longestUs = std::max(cluster.link.latencyUs, cluster.serverLink.latencyUs.value_or(0));
    for (const WorkerOverride& own : cluster.overrides)
        longestUs = std::max(longestUs, own.latencyUs.value_or(0));
    if (hasUplinks(cluster)) longestUs = std::max(longestUs, cluster.groups.latencyUs);
    double farthestSiteUs = 0;
    for (const SiteSpec& site : cluster.sites) {
        const double ownUs = site.latencyUs.value_or(cluster.link.latencyUs);
        longestUs = std::max(longestUs, farthestSiteUs + ownUs);
        farthestSiteUs = std::max(farthestSiteUs, ownUs);
    }
    return startsSlowly(longestUs * 1e-6);
}

Picoseconds CongestionWindow::send(Picoseconds ready, double messageBytes, const LinkTerms& path) {
    constexpr double kTimeoutMargin = 0.2, kMaxHalvings = 62;
    const Picoseconds begin = std::max(ready, lastSent);
    const double roundTrip = 2 * path.latency;
    const double halvings = secondsOf(begin - lastSent) / (roundTrip + kTimeoutMargin);
    auto window = static_cast<double>(
        std::max(kInitialBytes, bytes >> static_cast<int>(std::min(halvings, kMaxHalvings))));
    double left = messageBytes, seconds = 0;
    while (left > window && window < path.bytesPerSecond * roundTrip) {
        seconds += roundTrip;
        left -= window;
        window *= 2;
    }
    // As in Linux, a window grows only if more than half of it is used.
    if (left > window / 2) window += std::min(left, window);
    bytes = static_cast<std::int64_t>(std::min(window, static_cast<double>(kMaxBytes)));
    lastSent = std::min(begin + picosecondsOf(seconds + left / path.bytesPerSecond), kLongestRun);
    return lastSent;
}

void CongestionWindow::keepBusyUntil(Picoseconds end) {
    lastSent = std::max(lastSent, std::min(end, kLongestRun));
}

bool CongestionWindow::isPossible() const {
    return bytes >= kInitialBytes && bytes <= kMaxBytes && lastSent.count() >= 0 && lastSent <= kLongestRun;
}

}  // namespace rondo
