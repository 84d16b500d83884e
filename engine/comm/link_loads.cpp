#include "engine/comm/link_loads.h"

#include <algorithm>

namespace rondo {

void LinkLoads::add(int from, int to, double bytes) {
    if (const auto relay = links_.relayOf(from, to)) {
        add(from, *relay, bytes);
        add(*relay, to, bytes);
        return;
    }
    for (const LinkDirection direction : links_.path(from, to)) bytes_[direction] += bytes;
}

double LinkLoads::bytesOn(LinkDirection direction) const {
    const auto found = bytes_.find(direction);
    return found == bytes_.end() ? 0 : found->second;
}

double LinkLoads::secondsOn(LinkDirection direction) const {
    return bytesOn(direction) / links_.terms(direction).bytesPerSecond;
}

double LinkLoads::secondsBetween(int from, int to) const {
    if (const auto relay = links_.relayOf(from, to))
        return secondsBetween(from, *relay) + secondsBetween(*relay, to);
    double seconds = 0;
    for (const LinkDirection direction : links_.path(from, to))
        seconds = std::max(seconds, secondsOn(direction));
    return seconds;
}

std::vector<LinkTerms> sharesOfRing(const ClusterLinks& links, int ranks) {
    LinkLoads loads(links);
    for (int rank = 0; rank < ranks; ++rank) loads.add(rank, (rank + 1) % ranks, 1);
    std::vector<LinkTerms> shares;
    shares.reserve(static_cast<std::size_t>(ranks));
    for (int rank = 0; rank < ranks; ++rank) {
        const int next = (rank + 1) % ranks;
        shares.push_back({links.between(rank, next).latency, 1 / loads.secondsBetween(rank, next)});
    }
    return shares;
}

}  // namespace rondo
