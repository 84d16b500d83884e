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

Picoseconds CongestionWindow::send(Picoseconds ready, double messageBytes, const LinkTerms& path,
                                   Parts* parts) {
    constexpr double kMaxHalvings = 62, kLargest = kMaxBytes;
    const Picoseconds begin = std::max(ready, lastSent);
    const double roundTrip = 2 * path.latency, idle = secondsOf(begin - lastSent);
    const auto halvings = static_cast<int>(std::min(idle / timeoutOn(path), kMaxHalvings));
    auto window = static_cast<double>(std::max(kInitialBytes, std::min(bytes, kMaxBytes) >> halvings));
    double left = messageBytes, slowStart = 0;
    while (left > window && window < std::min(path.bytesPerSecond * roundTrip, kLargest)) {
        slowStart += roundTrip;
        left -= window;
        window = std::min(2 * window, kLargest);
    }
    Parts sending{.atBandwidth = left / path.bytesPerSecond};
    if (window == kLargest && limits(path)) {
        // Earlier messages are acknowledged within a round trip. Beyond the room that this has made, each
        // window takes a round trip.
        const double room = kLargest * std::min(1.0, (idle + slowStart) / roundTrip);
        const double waiting = (left - room) / kLargest * roundTrip;
        if (waiting > sending.atBandwidth) sending = {.atLargestWindow = waiting};
    }
    if (parts) *parts = sending;
    // As in Linux, a window grows only if more than half of it is used.
    if (left > window / 2) window += std::min(left, window);
    bytes = static_cast<std::int64_t>(std::min(window, kLargest));
    lastSent = std::min(begin + picosecondsOf(slowStart + sending.atBandwidth + sending.atLargestWindow),
                        kLongestRun);
    return lastSent;
}

void CongestionWindow::keepBusyUntil(Picoseconds end) {
    lastSent = std::max(lastSent, std::min(end, kLongestRun));
}

bool CongestionWindow::isPossible() const {
    return bytes >= kInitialBytes && lastSent.count() >= 0 && lastSent <= kLongestRun;
}

}  // namespace rondo
