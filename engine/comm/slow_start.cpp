#include "engine/comm/slow_start.h"

#include <algorithm>
#include <utility>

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
    bool continuesRound = begin < acknowledged && allowed >= kInitialBytes;
    auto window = static_cast<double>(
        continuesRound ? allowed : std::max(kInitialBytes, std::min(bytes, kMaxBytes) >> halvings));
    double left = messageBytes, slowStart = 0, used = continuesRound ? static_cast<double>(inFlight) : 0;
    while (used + left > window && window < std::min(path.bytesPerSecond * roundTrip, kLargest)) {
        slowStart += std::exchange(continuesRound, false) ? secondsOf(acknowledged - begin) : roundTrip;
        left -= std::max(0.0, window - std::exchange(used, 0));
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
    used = std::min(used + left, window);
    allowed = static_cast<std::int64_t>(window);
    inFlight = static_cast<std::int64_t>(used);
    if (!continuesRound) acknowledged = std::min(begin + picosecondsOf(slowStart + roundTrip), kLongestRun);
    // As in Linux, a window grows only if more than half of it is used.
    if (used > window / 2) window += used;
    bytes = static_cast<std::int64_t>(std::min(window, kLargest));
    lastSent = std::min(begin + picosecondsOf(slowStart + sending.atBandwidth + sending.atLargestWindow),
                        kLongestRun);
    return lastSent;
}

void CongestionWindow::keepBusyUntil(Picoseconds end) {
    lastSent = std::max(lastSent, std::min(end, kLongestRun));
}

bool CongestionWindow::isPossible() const {
    return bytes >= kInitialBytes && lastSent.count() >= 0 && lastSent <= kLongestRun && inFlight >= 0 &&
           inFlight <= allowed && allowed <= kMaxBytes && acknowledged.count() >= 0 &&
           acknowledged <= kLongestRun;
}

}  // namespace rondo
