#pragma once

#include <deque>
#include <map>
#include <span>
#include <vector>

#include "engine/comm/probe/link_probe.h"
#include "engine/comm/probe/traffic_estimate.h"
#include "engine/training/coordinator/worker_pool.h"
#include "net/membership/member_registry.h"

namespace rondo::cli {

/// What a run has measured of its members' links: the probe, and the recent transfers. Thread: one at a time.
class LinkRecord {
  public:
    /// `members` are the probe's ranks.
    void setProbe(std::span<const net::MemberId> members, const NetworkEstimate& estimate);
    /// For a member that has joined later. Up to `flows` transfers have shared the link of `host` meanwhile.
    void setProof(net::MemberId member, const LinkProof& proof, net::MemberId host, int flows);
    /// The transfers between these two calls have competed with a proof, so they say nothing about their
    /// links.
    void beginDisturbance(Nanoseconds now);
    void endDisturbance(Nanoseconds now);
    void add(net::MemberId from, net::MemberId to, const TransferSlice& transfer);

    LinkEstimate probed(net::MemberId member) const {
        return probed_.contains(member) ? probed_.at(member) : LinkEstimate{};
    }
    std::optional<double> medium() const { return medium_; }
    /// `computers` numbers the members' computers from 0, with the host's last. The host is also the last
    /// member. Returns a finding for each computer. Without `trustsTransfers`, only the probe counts.
    NetworkFindings estimate(const std::map<net::MemberId, int>& computers, const EvidenceWindow& window,
                             bool trustsTransfers);

  private:
    struct Transfer {
        net::MemberId from, to;
        TransferSlice slice;
    };
    std::map<net::MemberId, LinkEstimate> probed_;
    std::map<std::pair<net::MemberId, net::MemberId>, TransferCounts> probeLosses_;
    std::optional<double> medium_;
    std::vector<SharedUplink> uplinks_;
    std::map<net::MemberId, std::int64_t> slowSince_;  ///< outlasts the transfers that showed it
    std::deque<Transfer> transfers_;
    std::map<std::int64_t, std::int64_t> disturbances_;  ///< their first and last slices
};

}  // namespace rondo::cli
