#include "app/room/link_record.h"

#include <algorithm>
#include <limits>
#include <numeric>

namespace rondo::cli {

namespace {

constexpr std::size_t kMaxRecordedTransfers = 20'000;  // 100 s of a ring of 20
constexpr double kClearlySlower = 0.6;

/// True if a direction is known to be much slower than it was.
bool isSlower(const LinkEstimate& link, const LinkEstimate& before) {
    return !link.atLeast &&
           (link.up < kClearlySlower * before.up || link.down < kClearlySlower * before.down);
}

bool isFaster(const LinkEstimate& link, const LinkEstimate& before) {
    return kClearlySlower * std::min(link.up, link.down) > std::min(before.up, before.down);
}

}  // namespace

void LinkRecord::addProbe(std::span<const net::MemberId> members, const NetworkEstimate& estimate,
                          Nanoseconds validFrom, Nanoseconds now) {
    const Probe& earlier = probes_.back();
    Probe probe{validFrom / kTransferSlice,
                now / kTransferSlice,
                earlier.links,
                {},
                estimate.medium,
                estimate.uplinks};
    for (auto& [member, link] : probe.links) link.site.reset();
    for (std::size_t rank = 0; rank < members.size(); ++rank) {
        const net::MemberId member = members[rank];
        const LinkEstimate& link = probe.links[member] = estimate.machines[rank];
        if (isSlower(link, earlier.linkOf(member)))
            probe.slowSince[member] = slowSince_.contains(member) ? slowSince_.at(member) : probe.validFrom;
        else if (earlier.slowSince.contains(member) && !isFaster(link, earlier.linkOf(member)))
            probe.slowSince[member] = earlier.slowSince.at(member);
    }
    for (const auto& [ends, counts] : estimate.losses)
        probe.losses[{members[static_cast<std::size_t>(ends.first)],
                      members[static_cast<std::size_t>(ends.second)]}] = counts;
    probes_.push_back(std::move(probe));
    slowSince_.clear();
}

const LinkRecord::Probe& LinkRecord::probeFor(const EvidenceWindow& window) const {
    const std::int64_t latestChange = window.latestChange / kTransferSlice;
    return *std::find_if(probes_.rbegin(), probes_.rend() - 1,
                         [&](const Probe& probe) { return probe.validFrom <= latestChange; });
}

void LinkRecord::setProof(net::MemberId member, const LinkProof& proof, net::MemberId host, int flows) {
    constexpr double kAsymmetric = 1.5;
    Probe& latest = probes_.back();
    const LinkEstimate ofHost = probed(host);
    // The link is the limit only if neither the host's link nor a shared one can be.
    const auto isLimit = [&](const ProbeFlow& flow) {
        const auto mayExplain = [&](double shared) {
            return flow.bytesPerSecond >= kClearlySlower * shared / flows;
        };
        return flow.saturated && !mayExplain(std::min(ofHost.up, ofHost.down)) &&
               !(latest.medium && mayExplain(*latest.medium)) &&
               std::ranges::none_of(latest.uplinks, [&](const SharedUplink& uplink) {
                   return mayExplain(std::ranges::min(uplink.rates));
               });
    };
    const ProbeFlow &up = proof.up.fastest, &down = proof.down.fastest;
    const auto& [slower, faster] = std::ranges::minmax(up, down, {}, &ProbeFlow::bytesPerSecond);
    LinkEstimate& link = latest.links[member];
    if (isLimit(slower)) {
        const bool differ = faster.bytesPerSecond > kAsymmetric * slower.bytesPerSecond;
        const double both = std::midpoint(up.bytesPerSecond, down.bytesPerSecond);
        link = {differ ? up.bytesPerSecond : both, differ ? down.bytesPerSecond : both, false};
    } else if (link.up == 0 || link.up < faster.bytesPerSecond) {
        std::vector<LinkEstimate> all;
        all.reserve(latest.links.size());
        for (const auto& [other, known] : latest.links) all.push_back(known);
        // A low bound would be taken for a slow link.
        const double bound = 2 * faster.bytesPerSecond >= typicalLinkRate(all) ? faster.bytesPerSecond : 0;
        link = {.up = bound, .down = bound, .site = link.site};
        if (bound > 0) link.reached = std::array{up.bytesPerSecond, down.bytesPerSecond};
    }
}

void LinkRecord::beginDisturbance(Nanoseconds now) {
    disturbances_[now / kTransferSlice] = std::numeric_limits<std::int64_t>::max();
}

void LinkRecord::endDisturbance(Nanoseconds now) {
    constexpr std::int64_t kSlicesToDrain = 2;
    disturbances_.rbegin()->second = now / kTransferSlice + kSlicesToDrain;
}

void LinkRecord::add(net::MemberId from, net::MemberId to, const TransferSlice& transfer) {
    const auto later = disturbances_.upper_bound(transfer.slice);
    if (later != disturbances_.begin() && transfer.slice <= std::prev(later)->second) return;
    if (transfers_.size() == kMaxRecordedTransfers) transfers_.pop_front();
    transfers_.push_back({from, to, transfer});
}

NetworkFindings LinkRecord::estimate(const std::map<net::MemberId, int>& computers,
                                     const EvidenceWindow& window, bool trustsTransfers) {
    const Probe& valid = probeFor(window);
    NetworkEstimate probe{{}, valid.medium, {}, valid.uplinks};
    for (const auto& [member, computer] : computers) {
        probe.machines.resize(std::max(probe.machines.size(), static_cast<std::size_t>(computer) + 1));
        // Workers on one computer have shared its link in some rounds.
        LinkEstimate& link = probe.machines[static_cast<std::size_t>(computer)];
        const auto own = valid.links.find(member);
        if (own == valid.links.end()) continue;
        const auto site = std::max(link.site, own->second.site);
        if (own->second.up + own->second.down >= link.up + link.down) link = own->second;
        link.site = site;
    }
    probe.machines.back() = valid.linkOf(computers.rbegin()->first);
    const auto crossesNetwork = [&](net::MemberId from, net::MemberId to) {
        return computers.contains(from) && computers.contains(to) && computers.at(from) != computers.at(to);
    };
    for (const auto& [ends, counts] : valid.losses)
        if (crossesNetwork(ends.first, ends.second))
            probe.losses[{computers.at(ends.first), computers.at(ends.second)}] += counts;

    const std::int64_t first = std::max(valid.ended, window.begin / kTransferSlice),
                       last = window.end / kTransferSlice;
    std::vector<TransferSlice> slices;
    for (const auto& [from, to, slice] : transfers_)
        if (trustsTransfers && crossesNetwork(from, to) && slice.slice >= first && slice.slice <= last)
            slices.push_back(
                {slice.slice, computers.at(from), computers.at(to), slice.relayed, slice.counts});
    std::ranges::stable_sort(slices, {}, &TransferSlice::slice);
    NetworkFindings findings = estimateFromTraffic(probe, slices, window.latestChange / kTransferSlice);
    // A link that is slow from the first of these transfers on may have been so before.
    constexpr std::int64_t kFirstSlices = 20;
    for (const auto& [member, computer] : computers) {
        std::optional<std::int64_t>& since = findings.machines[static_cast<std::size_t>(computer)].slowSince;
        if (since && *since < slices.front().slice + kFirstSlices && slowSince_.contains(member))
            since = std::min(*since, slowSince_.at(member));
        slowSince_.erase(member);
        if (since) slowSince_[member] = *since;
    }
    for (const auto& [member, since] : valid.slowSince) {
        if (!computers.contains(member)) continue;
        LinkFinding& finding = findings.machines[static_cast<std::size_t>(computers.at(member))];
        if (!finding.slowSince && !isFaster(finding.link, valid.linkOf(member))) finding.slowSince = since;
    }
    if (&valid != &probes_.back()) findings.slowSince.reset();
    return findings;
}

}  // namespace rondo::cli
