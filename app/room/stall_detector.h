#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "net/wire/control_message.h"

namespace rondo::cli {

/// Finds the dead links of one world by comparing what the two ends of each link report. A link has stalled
/// if a message was sent, its receiver is reading, and no byte moves. A slow link or a rank that computes for
/// minutes is therefore no stall. It counts reports instead of time, so a suspended machine is none either.
class StallDetector {
  public:
    /// Ranks report once a second.
    static constexpr int kQuietReports = 8;
    /// What the relay has received on a link; it forwards only whole messages.
    using RelayedBytes = std::function<std::int64_t(Rank from, Rank to, Lane)>;

    explicit StallDetector(int quietReports = kQuietReports) : quietReports_(quietReports) {}

    void report(Rank rank, const std::vector<net::LinkProgress>& links);
    /// The pairs whose link is dead, with the lower rank first. To be called once a second.
    std::set<std::pair<Rank, Rank>> check(const RelayedBytes& relayed);

  private:
    struct End {
        net::LinkProgress progress;
        std::pair<std::int64_t, std::int64_t> checkedBytes{-1, -1};  ///< here and at the relay
        int quiet = 0, broken = 0;                                   ///< reports in a row
    };
    using Ends = std::map<std::pair<Rank, Lane>, End>;  ///< by peer

    int quietReports_;
    std::map<Rank, Ends> ranks_;
    std::set<Rank> reported_;  ///< since the last check
};

}  // namespace rondo::cli
