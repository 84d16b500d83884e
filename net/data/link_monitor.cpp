#include "net/data/link_monitor.h"

namespace rondo::net {

LinkMonitor::LinkMonitor(Rank rank, int worldSize)
    : rank_(rank), links_(static_cast<std::size_t>(worldSize)) {}

void LinkMonitor::close() {
    transfers_.stop();
    for (auto& lanes : links_)
        for (Link& one : lanes) one.closed = true;
}

std::vector<LinkProgress> LinkMonitor::sample() {
    using enum LinkProgress::State;
    std::vector<LinkProgress> all;
    for (Rank peer{0}; peer.index() < links_.size(); ++peer.value) {
        if (peer == rank_) continue;
        for (const Lane lane : {Lane::Compute, Lane::Communication}) {
            Link& one = link(peer, lane);
            // A rank that computes does not push a half-written message, so its peer is not owed that one.
            const std::int64_t sent = one.sent + (one.writing.exchange(false) ? 1 : 0);
            const auto open = one.reading.exchange(false) ? Reading : Idle;
            all.push_back({peer, lane, sent, one.received, one.bytes,
                           one.broken   ? Broken
                           : one.closed ? Closed
                                        : open});
        }
    }
    return all;
}

}  // namespace rondo::net
