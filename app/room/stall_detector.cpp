#include "app/room/stall_detector.h"

#include <algorithm>

namespace rondo::cli {

void StallDetector::report(Rank rank, const std::vector<net::LinkProgress>& links) {
    Ends before = std::exchange(ranks_[rank], {});
    for (const net::LinkProgress& link : links) {
        End end = before[{link.peer, link.lane}];
        end.progress = link;
        ranks_[rank][{link.peer, link.lane}] = end;
    }
    reported_.insert(rank);
}

std::set<std::pair<Rank, Rank>> StallDetector::check(const RelayedBytes& relayed) {
    using enum net::LinkProgress::State;
    // A process that dies breaks its links too, but does not report twice more.
    constexpr int kBrokenReports = 2;
    std::set<std::pair<Rank, Rank>> dead;
    for (const Rank rank : reported_) {
        for (auto& [key, end] : ranks_.at(rank)) {
            const auto [peer, lane] = key;
            if (peer == rank || !ranks_.contains(peer) || !ranks_.at(peer).contains({rank, lane})) {
                end.quiet = 0;
                continue;
            }
            const net::LinkProgress &here = end.progress, &there = ranks_.at(peer).at({rank, lane}).progress;
            const std::pair bytes{here.bytes, relayed(peer, rank, lane)};
            const bool moved = std::exchange(end.checkedBytes, bytes) != bytes;
            end.quiet = here.state == Reading && there.sent > here.received && !moved ? end.quiet + 1 : 0;
            if (reported_.contains(peer))
                end.broken = here.state == Broken && there.state != Closed ? end.broken + 1 : 0;
            if (end.quiet >= quietReports_ || end.broken >= kBrokenReports)
                dead.insert(std::minmax(rank, peer));
        }
    }
    reported_.clear();
    return dead;
}

}  // namespace rondo::cli
