#include "engine/comm/probe/link_estimate.h"

#include <algorithm>
#include <numeric>
#include <ranges>
#include <set>

namespace rondo {

namespace {

/// A link is full above this fraction of its capacity.
constexpr double kFullLink = 0.8;

// Each machine has two ports.
std::size_t sendingPort(const ProbeFlow& flow) {
    return 2 * static_cast<std::size_t>(flow.from);
}
std::size_t receivingPort(const ProbeFlow& flow) {
    return 2 * static_cast<std::size_t>(flow.to) + 1;
}

std::vector<double> loadByPort(const ProbeRound& round, std::size_t ports) {
    std::vector<double> load(ports);
    for (const ProbeFlow& flow : round.flows) {
        load[sendingPort(flow)] += flow.bytesPerSecond;
        load[receivingPort(flow)] += flow.bytesPerSecond;
    }
    return load;
}

std::optional<double> sharedMediumIn(std::span<const ProbeRound> rounds,
                                     const std::vector<double>& capacity) {
    constexpr double kShortfall = 0.65;  // acknowledgements alone cost a full-duplex link up to a quarter
    const auto round = std::ranges::find(rounds, true, &ProbeRound::disjoint);
    if (round == rounds.end() || round->flows.size() < 2) return std::nullopt;
    constexpr double kSteadyBacklog = 0.7;
    const auto isHeldUpByNetwork = [](const ProbeFlow& flow) {
        return flow.saturated && flow.backlog >= kSteadyBacklog;
    };
    double expected = 0, highest = 0;
    for (const ProbeFlow& flow : round->flows)
        expected += isHeldUpByNetwork(flow)
                        ? std::min(capacity[sendingPort(flow)], capacity[receivingPort(flow)])
                        : flow.bytesPerSecond;
    for (const ProbeRound& other : rounds) highest = std::max(highest, totalGoodput(other));
    // In Wi-Fi, a message between two stations crosses the air twice, and one from a wired host only once.
    const double together = totalGoodput(*round);
    if (together >= kShortfall * expected || together < 0.4 * highest) return std::nullopt;
    std::vector<double> totals;
    for (const ProbeRound& other : rounds)
        if (totalGoodput(other) >= together) totals.push_back(totalGoodput(other));
    std::ranges::sort(totals);
    return totals[totals.size() / 2];
}

/// For each port, the partners with which it was full, although they could have given it twice as much.
std::vector<std::set<int>> partnersOfLaggingPorts(std::span<const ProbeRound> rounds,
                                                  const std::vector<double>& capacity) {
    std::vector<std::set<int>> lagging(capacity.size());
    for (const ProbeRound& round : rounds) {
        const std::vector<double> load = loadByPort(round, capacity.size());
        std::vector<double> offered(capacity.size());  // its spare capacity, or its fastest flow
        std::ranges::transform(capacity, load, offered.begin(), std::minus());
        for (const ProbeFlow& flow : round.flows)
            for (const std::size_t port : {sendingPort(flow), receivingPort(flow)})
                offered[port] = std::max(offered[port], flow.bytesPerSecond);
        for (const ProbeFlow& flow : round.flows) {
            const auto lags = [&](std::size_t own, std::size_t partner) {
                return flow.saturated && load[own] >= kFullLink * capacity[own] &&
                       offered[partner] > 2 * flow.bytesPerSecond;
            };
            if (lags(sendingPort(flow), receivingPort(flow))) lagging[sendingPort(flow)].insert(flow.to);
            if (lags(receivingPort(flow), sendingPort(flow))) lagging[receivingPort(flow)].insert(flow.from);
        }
    }
    return lagging;
}

/// What a port carried in the rounds in which it was the limit.
struct PortSamples {
    double highest = 0;
    std::vector<double> full = {};
    bool lagsWithSeveral = false;  ///< of its partners
    bool isExact() const { return !full.empty(); }
    double capacity() const {
        return isExact() ? std::accumulate(full.begin(), full.end(), 0.0) / static_cast<double>(full.size())
                         : highest;
    }
};

LinkEstimate joinDirections(const PortSamples& up, const PortSamples& down) {
    constexpr double kAsymmetric = 1.5;
    const auto& [slower, faster] = std::ranges::minmax(up, down, {}, &PortSamples::capacity);
    if ((slower.isExact() || slower.lagsWithSeveral) && faster.capacity() > kAsymmetric * slower.capacity())
        return {up.capacity(), down.capacity(), false};
    if (!slower.isExact())
        return {.up = faster.capacity(),
                .down = faster.capacity(),
                .atLeast = !faster.isExact(),
                .reached = std::array{up.highest, down.highest}};
    const double both = std::midpoint(up.capacity(), down.capacity());
    return {both, both, false};
}

NetworkEstimate estimateOnOneSwitch(int machines, std::span<const ProbeRound> rounds) {
    const std::size_t ports = 2 * static_cast<std::size_t>(machines);
    std::vector<double> capacity(ports);
    for (const ProbeRound& round : rounds)
        std::ranges::transform(capacity, loadByPort(round, ports), capacity.begin(), std::ranges::max);
    NetworkEstimate estimate{{}, sharedMediumIn(rounds, capacity)};

    std::vector<PortSamples> samples;
    samples.reserve(ports);
    const std::vector<std::set<int>> lagging = partnersOfLaggingPorts(rounds, capacity);
    for (std::size_t port = 0; port < ports; ++port)
        samples.push_back(
            {.highest = capacity[port], .lagsWithSeveral = !estimate.medium && lagging[port].size() > 2});
    for (const ProbeRound& round : rounds) {
        if (round.disjoint || (estimate.medium && totalGoodput(round) > *estimate.medium / 2)) continue;
        const std::vector<double> load = loadByPort(round, ports);
        const auto isFull = [&](std::size_t port) { return load[port] >= kFullLink * capacity[port]; };
        for (const ProbeFlow& flow : round.flows) {
            if (!flow.saturated || isFull(sendingPort(flow)) == isFull(receivingPort(flow))) continue;
            const std::size_t limit = isFull(sendingPort(flow)) ? sendingPort(flow) : receivingPort(flow);
            samples[limit].full.push_back(load[limit]);
        }
    }
    for (std::size_t port = 0; port < ports; port += 2)
        estimate.machines.push_back(joinDirections(samples[port], samples[port + 1]));

    for (const ProbeRound& round : rounds)
        for (const ProbeFlow& flow : round.flows)
            estimate.losses[{flow.from, flow.to}] += {.segments = flow.segments, .lost = flow.lost};

    // A low rate that is due to a busy CPU or to slow partners says nothing about the link.
    const double typical = typicalLinkRate(estimate.machines);
    for (std::size_t machine = 0; machine + 1 < estimate.machines.size(); ++machine) {
        LinkEstimate& link = estimate.machines[machine];
        const bool lags = !lagging[2 * machine].empty() || !lagging[2 * machine + 1].empty();
        if (link.atLeast && 2 * link.up < typical && !lags) link = {};
    }
    return estimate;
}

/// Of a worker's pairs, the lower median: a distant peer does not make it distant.
void setPeerRoundTrips(std::span<LinkEstimate> workers, std::span<const ProbeRound> rounds) {
    std::vector<std::map<int, double>> byPeer(workers.size());
    for (const ProbeRound& round : rounds)
        for (const ProbeFlow& flow : round.flows) {
            if (flow.roundTrip <= 0 || std::max(flow.from, flow.to) >= std::ssize(workers)) continue;
            for (const auto& [own, peer] : {std::pair(flow.from, flow.to), std::pair(flow.to, flow.from)}) {
                double& shortest =
                    byPeer[static_cast<std::size_t>(own)].try_emplace(peer, flow.roundTrip).first->second;
                shortest = std::min(shortest, flow.roundTrip);
            }
        }
    for (std::size_t worker = 0; worker < workers.size(); ++worker) {
        std::vector<double> all;
        all.reserve(byPeer[worker].size());
        for (const auto& [peer, seconds] : byPeer[worker]) all.push_back(seconds);
        std::ranges::sort(all);
        if (!all.empty()) workers[worker].peerRoundTrip = all[(all.size() - 1) / 2];
    }
}

}  // namespace

double totalGoodput(const ProbeRound& round) {
    return std::accumulate(round.flows.begin(), round.flows.end(), 0.0,
                           [](double sum, const ProbeFlow& flow) { return sum + flow.bytesPerSecond; });
}

double SharedUplink::fastestLimit() const {
    double fastest = 0;
    for (const auto [rate, limits] : std::views::zip(rates, isLimit))
        if (limits) fastest = std::max(fastest, rate);
    return fastest;
}

NetworkEstimate estimateLinks(int machines, std::span<const ProbeRound> rounds, const ProbedSites& probed) {
    const std::vector<ProbedSite>& sites = probed.found;
    std::vector<std::optional<std::size_t>> siteOf(static_cast<std::size_t>(machines));
    double fastestUplink = 0;
    for (std::size_t site = 0; site < sites.size(); ++site) {
        for (const int worker : sites[site].workers) siteOf[static_cast<std::size_t>(worker)] = site;
        fastestUplink = std::max(fastestUplink, sites[site].uplink.fastestLimit());
    }
    std::vector<ProbeRound> ofLinks(rounds.begin(), rounds.end());
    const auto isUntried = [&](int machine) { return std::ranges::count(probed.untried, machine) > 0; };
    for (ProbeRound& round : ofLinks)
        for (ProbeFlow& flow : round.flows)
            if (siteOf[static_cast<std::size_t>(flow.from)] != siteOf[static_cast<std::size_t>(flow.to)] ||
                isUntried(flow.from) || isUntried(flow.to))
                flow.saturated = false;
    NetworkEstimate estimate = estimateOnOneSwitch(machines, ofLinks);
    setPeerRoundTrips(std::span(estimate.machines).first(estimate.machines.size() - 1), rounds);
    for (const ProbedSite& site : sites) estimate.uplinks.push_back(site.uplink);
    for (std::size_t worker = 0; worker + 1 < estimate.machines.size(); ++worker) {
        LinkEstimate& link = estimate.machines[worker];
        link.site = siteOf[worker];
        // Such a machine may have met only those across an uplink.
        const SharedUplink uplink = link.site ? sites[*link.site].uplink : SharedUplink{{fastestUplink}};
        if (!uplink.isCertain || (link.atLeast && link.up < 2 * uplink.fastestLimit()))
            link = {.site = link.site, .peerRoundTrip = link.peerRoundTrip};
    }
    return estimate;
}

double typicalLinkRate(std::span<const LinkEstimate> machines) {
    std::vector<double> rates;
    for (const LinkEstimate& link : machines.first(machines.size() - 1))
        if (link.up > 0 && link.down > 0) rates.push_back(std::min(link.up, link.down));
    std::ranges::sort(rates);
    return rates.empty() ? 0 : rates[rates.size() / 2];
}

}  // namespace rondo
