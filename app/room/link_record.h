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

/// What a run has measured of its members' links: the probes, and the recent transfers. Thread: one at a
/// time.
class LinkRecord {
  public:
    /// `members` are the probe's ranks. It describes the time from `validFrom` on, and has ended at `now`.
    void addProbe(std::span<const net::MemberId> members, const NetworkEstimate& estimate,
                  Nanoseconds validFrom, Nanoseconds now);
    /// For a member that has joined later. Up to `flows` transfers have shared the link of `host` meanwhile.
    void setProof(net::MemberId member, const LinkProof& proof, net::MemberId host, int flows);
    /// The transfers between these two calls have competed with a proof, so they say nothing about their
    /// links.
    void beginDisturbance(Nanoseconds now);
    void endDisturbance(Nanoseconds now);
    void add(net::MemberId from, net::MemberId to, const TransferSlice& transfer);

    /// By the latest probe.
    LinkEstimate probed(net::MemberId member) const { return probes_.back().linkOf(member); }
    /// `computers` numbers the members' computers from 0, with the host's last. The host is also the last
    /// member. Returns a finding for each computer. Without `trustsTransfers`, only the probe counts.
    NetworkFindings estimate(const std::map<net::MemberId, int>& computers, const EvidenceWindow& window,
                             bool trustsTransfers);

  private:
    struct Transfer {
        net::MemberId from, to;
        TransferSlice slice;
    };
    struct Probe {
        std::int64_t validFrom = 0, ended = 0;  ///< slices
        std::map<net::MemberId, LinkEstimate> links = {};
        std::map<std::pair<net::MemberId, net::MemberId>, TransferCounts> losses = {};
        std::optional<double> medium = {};
        std::vector<SharedUplink> uplinks = {};
        std::map<net::MemberId, std::int64_t> slowSince =
            {};  ///< the links that an earlier probe found faster

        LinkEstimate linkOf(net::MemberId member) const {
            return links.contains(member) ? links.at(member) : LinkEstimate{};
        }
    };
    /// The latest one whose change counts in this window.
    const Probe& probeFor(const EvidenceWindow& window) const;

    std::vector<Probe> probes_ = {Probe{}};            ///< the first is empty
    std::map<net::MemberId, std::int64_t> slowSince_;  ///< outlasts the transfers that showed it
    std::deque<Transfer> transfers_;
    std::map<std::int64_t, std::int64_t> disturbances_;  ///< their first and last slices
};

}  // namespace rondo::cli
