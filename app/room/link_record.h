#pragma once

#include <deque>
#include <map>
#include <span>
#include <vector>

#include "engine/comm/probe/traffic_estimate.h"
#include "engine/training/coordinator/worker_pool.h"
#include "net/membership/member_registry.h"

namespace rondo::cli {

/// What a run has measured of its members' links: the probe, and the recent transfers. Thread: one at a time.
class LinkRecord {
  public:
    /// `members` are the probe's ranks.
    void setProbe(std::span<const net::MemberId> members, const NetworkEstimate& estimate);
    void add(net::MemberId from, net::MemberId to, const TransferSlice& transfer);

    LinkEstimate probed(net::MemberId member) const {
        return probed_.contains(member) ? probed_.at(member) : LinkEstimate{};
    }
    std::optional<double> medium() const { return medium_; }
    std::optional<double> uplink() const { return uplink_; }
    /// `computers` numbers the members' computers from 0, with the host's last. The host is also the last
    /// member. Returns a finding for each computer.
    std::vector<LinkFinding> estimate(const std::map<net::MemberId, int>& computers,
                                      const EvidenceWindow& window);

  private:
    struct Transfer {
        net::MemberId from, to;
        TransferSlice slice;
    };
    std::map<net::MemberId, LinkEstimate> probed_;
    std::map<std::pair<net::MemberId, net::MemberId>, TransferCounts> probeLosses_;
    std::optional<double> medium_, uplink_;
    std::map<net::MemberId, std::int64_t> slowSince_;  ///< outlasts the transfers that showed it
    std::deque<Transfer> transfers_;
};

}  // namespace rondo::cli
