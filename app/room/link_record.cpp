#include "app/room/link_record.h"

#include <algorithm>

namespace rondo::cli {

namespace {
constexpr std::size_t kMaxRecordedTransfers = 20'000;  // 100 s of a ring of 20
}  // namespace

void LinkRecord::setProbe(std::span<const net::MemberId> members, const NetworkEstimate& estimate) {
    for (std::size_t rank = 0; rank < members.size(); ++rank)
        probed_[members[rank]] = estimate.machines[rank];
    for (const auto& [ends, counts] : estimate.losses)
        probeLosses_[{members[static_cast<std::size_t>(ends.first)],
                      members[static_cast<std::size_t>(ends.second)]}] = counts;
    medium_ = estimate.medium;
    uplink_ = estimate.uplink;
}

void LinkRecord::add(net::MemberId from, net::MemberId to, const TransferSlice& transfer) {
    if (transfers_.size() == kMaxRecordedTransfers) transfers_.pop_front();
    transfers_.push_back({from, to, transfer});
}

std::vector<LinkFinding> LinkRecord::estimate(const std::map<net::MemberId, int>& computers,
                                              const EvidenceWindow& window) {
    NetworkEstimate probe{{}, medium_, {}, uplink_};
    for (const auto& [member, computer] : computers) {
        probe.machines.resize(std::max(probe.machines.size(), static_cast<std::size_t>(computer) + 1));
        // Workers on one computer have shared its link in some rounds.
        LinkEstimate& link = probe.machines[static_cast<std::size_t>(computer)];
        const auto own = probed_.find(member);
        if (own != probed_.end() && own->second.up + own->second.down >= link.up + link.down)
            link = own->second;
    }
    probe.machines.back() = probed(computers.rbegin()->first);
    const auto crossesNetwork = [&](net::MemberId from, net::MemberId to) {
        return computers.contains(from) && computers.contains(to) && computers.at(from) != computers.at(to);
    };
    for (const auto& [ends, counts] : probeLosses_)
        if (crossesNetwork(ends.first, ends.second))
            probe.losses[{computers.at(ends.first), computers.at(ends.second)}] += counts;

    const std::int64_t first = window.begin / kTransferSlice, last = window.end / kTransferSlice;
    std::vector<TransferSlice> slices;
    for (const auto& [from, to, slice] : transfers_)
        if (crossesNetwork(from, to) && slice.slice >= first && slice.slice <= last)
            slices.push_back(
                {slice.slice, computers.at(from), computers.at(to), slice.relayed, slice.counts});
    std::ranges::stable_sort(slices, {}, &TransferSlice::slice);
    std::vector<LinkFinding> findings =
        estimateFromTraffic(probe, slices, window.latestChange / kTransferSlice);
    // A link that is slow from the first of these transfers on may have been so before.
    constexpr std::int64_t kFirstSlices = 20;
    for (const auto& [member, computer] : computers) {
        std::optional<std::int64_t>& since = findings[static_cast<std::size_t>(computer)].slowSince;
        if (since && *since < slices.front().slice + kFirstSlices && slowSince_.contains(member))
            since = std::min(*since, slowSince_.at(member));
        slowSince_.erase(member);
        if (since) slowSince_[member] = *since;
    }
    return findings;
}

}  // namespace rondo::cli
