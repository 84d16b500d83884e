#include "engine/estimate/site_delay.h"

#include <algorithm>
#include <functional>

#include "engine/algorithms/topology.h"
#include "engine/comm/link_loads.h"
#include "engine/estimate/longest_delay.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Who sends to whom. A ring stands in for strategies whose pairs are unknown or too many.
std::vector<DirectedLink> pairsOfStrategy(const RunSpec& spec) {
    constexpr std::size_t kMaxPairs = 100'000;
    std::vector<DirectedLink> pairs = topologyOf(spec, kMaxPairs).links;
    if (!pairs.empty()) return pairs;
    const auto ranks = static_cast<int>(spec.workers) + serversOf(spec);
    for (int rank = 0; rank < ranks && ranks > 1; ++rank)
        pairs.emplace_back(Rank{rank}, Rank{(rank + 1) % ranks});
    return pairs;
}

/// The models of a mean round of hierarchical FedAvg.
void addSiteRound(const RunSpec& spec, LinkLoads& loads) {
    const auto exchange = [&](int one, int other, double models) {
        loads.add(one, other, models);
        loads.add(other, one, models);
    };
    const ClientsSpec& clients = *clientsOf(spec);
    for (int client = 0; const Rank server : serversOfClients(spec))
        exchange(client++, server.value, clients.fraction);
    const auto server = static_cast<int>(clients.clients);
    for (const int site : aggregatingSites(spec))
        exchange(aggregatorOf(site, server), server, 1 / static_cast<double>(traitsOf(spec).siteRounds));
}

}  // namespace

std::vector<SiteLink> busiestSiteLinks(const RunSpec& spec) {
    if (!sitesHaveEffect(spec)) return {};
    const ClusterLinks links = ClusterLinks::ofTraffic(spec);
    LinkLoads loads(links);
    if (traitsOf(spec).siteRounds > 0)
        addSiteRound(spec, loads);
    else
        for (const auto& [from, to] : pairsOfStrategy(spec)) loads.add(from.value, to.value, 1);
    std::vector<SiteLink> all;
    for (std::int32_t index = 0; const SiteSpec& site : spec.cluster.sites) {
        const NetworkLink uplink{NetworkLink::Kind::Uplink, index},
            medium{NetworkLink::Kind::Medium, index + 1};
        const double out = loads.secondsOn({uplink, true}), in = loads.secondsOn({uplink, false});
        const double gbitPerS = in > out ? site.downGbitPerS.value_or(site.gbitPerS) : site.gbitPerS;
        all.push_back(
            {{.what = CausePart::What::Uplink, .value = gbitPerS, .site = index}, std::max(out, in)});
        if (site.mediumGbitPerS)
            all.push_back({{.what = CausePart::What::Medium, .value = *site.mediumGbitPerS, .site = index},
                           loads.secondsOn({medium})});
        ++index;
    }
    std::erase_if(all, [](const SiteLink& link) { return link.load == 0; });
    std::ranges::stable_sort(all, std::greater(), &SiteLink::load);
    return all;
}

std::vector<CausePart> partsOfSiteLinks(std::span<const SiteLink> links) {
    constexpr std::size_t kMaxNamed = 3;
    std::vector<CausePart> parts;
    for (const SiteLink& link : links) {
        const auto same = std::ranges::find(parts, link.part.what, &CausePart::what);
        if (links.size() <= kMaxNamed || same == parts.end()) {
            parts.push_back(link.part);
            continue;
        }
        ++same->count;
        if (same->value != link.part.value) same->value = 0;
    }
    return parts;
}

ClusterSpec withFasterSiteLinks(ClusterSpec cluster, std::span<const SiteLink> links, double factor) {
    for (const SiteLink& link : links) {
        SiteSpec& site = cluster.sites.at(static_cast<std::size_t>(link.part.site.value_or(kNone)));
        if (link.part.what == CausePart::What::Uplink) {
            site.gbitPerS *= factor;
            if (site.downGbitPerS) *site.downGbitPerS *= factor;
        } else if (site.mediumGbitPerS) {
            *site.mediumGbitPerS *= factor;
        }
    }
    return cluster;
}

std::optional<Delay> siteDelay(const RunSpec& spec, const ClusterSpec& cluster, const OtherDelays& others,
                               FunctionRef<double(const ClusterSpec&)> saving) {
    constexpr double kEnough = 0.4, kSameLoad = 0.99;
    constexpr std::int64_t kLargeCluster = 64;
    const std::vector<SiteLink> links = busiestSiteLinks(spec);
    if (links.empty()) return std::nullopt;
    const auto delayOfFirst = [&](std::size_t count) {
        const std::span first(links.data(), count);
        return Delay::of(partsOfSiteLinks(first),
                         saving(withFasterSiteLinks(cluster, first, kUnlimitedFactor)));
    };
    const Delay all = delayOfFirst(links.size());
    if (all.stepSeconds <= others.network / 2) return std::nullopt;
    const double enough =
        std::max({kEnough * all.stepSeconds, thresholdOf(all) * others.step, others.longest});
    // Links with the same load hide each other, so they are tried together.
    int tries = spec.workers > kLargeCluster ? 1 : 3;
    for (std::size_t count = 1; count < links.size() && tries > 0; ++count) {
        if (links[count].load > kSameLoad * links[count - 1].load) continue;
        if (Delay some = delayOfFirst(count); some.stepSeconds > enough) return some;
        --tries;
    }
    return all;
}

}  // namespace rondo
