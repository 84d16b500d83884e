#include "engine/estimate/limiting_links.h"

#include <algorithm>
#include <functional>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/topology.h"
#include "engine/comm/link_loads.h"
#include "engine/spec/link_sharing.h"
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

/// `up` follows `standard` unless it is given, and `down` follows `up`.
void multiplyRates(auto& link, double standard, double factor) {
    link.gbitPerS = factor * std::optional<double>(link.gbitPerS).value_or(standard);
    if (link.downGbitPerS) *link.downGbitPerS *= factor;
}

ClusterSpec withEveryLinkDoubled(ClusterSpec cluster) {
    const auto doubleGiven = [](std::optional<double>& rate) {
        if (rate) *rate *= 2;
    };
    const auto doubleOwn = [&](auto& link) {
        doubleGiven(link.gbitPerS);
        doubleGiven(link.downGbitPerS);
    };
    cluster.link.gbitPerS *= 2;
    cluster.groups.gbitPerS *= 2;
    doubleGiven(cluster.link.secondGbitPerS);
    doubleGiven(cluster.mediumGbitPerS);
    doubleOwn(cluster.serverLink);
    std::ranges::for_each(cluster.overrides, doubleOwn);
    for (DeviceSpec& device : cluster.devices) {
        device.downMbitPerS = 2 * profileOf(device).downPerSecond * 8 / 1e6;
        doubleGiven(device.upMbitPerS);
    }
    for (SiteSpec& site : cluster.sites) {
        multiplyRates(site, 0, 2);
        doubleGiven(site.mediumGbitPerS);
    }
    return cluster;
}

}  // namespace

std::vector<CausePart> busiestLinks(const RunSpec& spec, std::span<const CausePart> others,
                                    std::span<const BytesBetween> traffic) {
    using What = CausePart::What;
    using Kind = NetworkLink::Kind;
    const ClusterSpec& cluster = spec.cluster;
    const bool hasSites = sitesHaveEffect(spec), hasServers = serversOf(spec) > 0;
    if (!hasSites && !hasServers && !cluster.mediumGbitPerS && !hasUplinks(cluster) && others.empty())
        return {};
    const ClusterLinks links = ClusterLinks::ofTraffic(spec);
    LinkLoads loads(links);
    if (!traffic.empty())
        for (const auto& [from, to, bytes] : traffic) loads.add(from.value, to.value, bytes);
    else if (traitsOf(spec).siteRounds > 0)
        addSiteRound(spec, loads);
    else
        for (const auto& [from, to] : pairsOfStrategy(spec)) loads.add(from.value, to.value, 1);

    std::vector<std::pair<double, CausePart>> all;
    // One setting stands for `count` links from `first` on. A part gets the rate of their busiest direction.
    const auto add = [&](CausePart part, NetworkLink first, int count = 1) {
        double most = 0;
        for (NetworkLink link = first; link.index < first.index + count; ++link.index)
            for (const LinkDirection direction : {LinkDirection{link, true}, {link, false}}) {
                if (loads.bytesOn(direction) == 0 || loads.secondsOn(direction) <= most) continue;
                most = loads.secondsOn(direction);
                if (isSharedLink(part)) part.value = links.terms(direction).bytesPerSecond * 8 / 1e9;
            }
        if (most > 0) all.emplace_back(most, part);
    };
    const auto workers = static_cast<int>(spec.workers);
    const int server =
        clientsOf(spec) && !cluster.clientsOnWorkers ? static_cast<int>(clientsOf(spec)->clients) : workers;
    for (const CausePart& part : others) add(part, {Kind::Machine, part.rank.value_or(0)});
    if (cluster.mediumGbitPerS) add({What::Medium}, {Kind::Medium, 0});
    if (hasUplinks(cluster)) add({What::Uplink}, {Kind::Uplink, 0}, server);
    for (int site = 0; hasSites && site < std::ssize(cluster.sites); ++site) {
        add({.what = What::Uplink, .site = site}, {Kind::Uplink, site});
        add({.what = What::Medium, .site = site}, {Kind::Medium, site + 1});
    }
    if (hasServers) add({What::ServerLink, workers}, {Kind::Machine, server}, serversOf(spec));
    std::ranges::stable_sort(all, std::greater(),
                             [](const auto& one) { return static_cast<float>(one.first); });
    std::vector<CausePart> ranking;
    ranking.reserve(all.size());
    for (const auto& [seconds, part] : all) ranking.push_back(part);
    return ranking;
}

bool isSharedLink(const CausePart& part) {
    using enum CausePart::What;
    return part.what == ServerLink || part.what == SaturatedServerLink || part.what == Uplink ||
           part.what == Medium;
}

ClusterSpec withFasterLinks(ClusterSpec cluster, std::span<const CausePart> links, double factor) {
    using enum CausePart::What;
    for (const CausePart& link : links) {
        SiteSpec* site = link.site ? &cluster.sites.at(static_cast<std::size_t>(*link.site)) : nullptr;
        std::optional<double>& medium = site ? site->mediumGbitPerS : cluster.mediumGbitPerS;
        const auto own =
            std::ranges::find(cluster.overrides, link.rank.value_or(kNone), &WorkerOverride::worker);
        if (link.what == Medium)
            medium = factor * medium.value_or(link.value);
        else if (link.what == Uplink && site)
            multiplyRates(*site, 0, factor);
        else if (link.what == Uplink)
            cluster.groups.gbitPerS *= factor;
        else if (isSharedLink(link))
            multiplyRates(cluster.serverLink, cluster.link.gbitPerS, factor);
        else if (own != cluster.overrides.end())
            multiplyRates(*own, cluster.link.gbitPerS, factor);
    }
    return cluster;
}

ClusterSpec withoutLatency(ClusterSpec cluster) {
    cluster.link.latencyUs = cluster.link.jitterUs = cluster.groups.latencyUs = 0;
    for (WorkerOverride& own : cluster.overrides) own.latencyUs.reset();
    for (SiteSpec& site : cluster.sites) site.latencyUs.reset();
    if (cluster.serverLink.latencyUs) cluster.serverLink.latencyUs = 0;
    if (cluster.times.messageMs) cluster.times.messageMs = 0;
    return cluster;
}

ClusterSpec withUnlimitedBandwidth(ClusterSpec cluster) {
    cluster.link.gbitPerS = cluster.groups.gbitPerS = kUnlimitedRate;
    for (WorkerOverride& own : cluster.overrides) own.gbitPerS = own.downGbitPerS = std::nullopt;
    if (cluster.serverLink.given()) cluster.serverLink = {cluster.serverLink.latencyUs, kUnlimitedRate};
    cluster.mediumGbitPerS.reset();
    for (DeviceSpec& device : cluster.devices) device.upMbitPerS = device.downMbitPerS = kUnlimitedRate;
    for (SiteSpec& site : cluster.sites) {
        site.gbitPerS = kUnlimitedRate;
        site.downGbitPerS.reset();
        site.mediumGbitPerS.reset();
    }
    return cluster;
}

std::vector<CausePart> limitingLinks(std::span<const CausePart> ranking, const ClusterSpec& cluster,
                                     double negligible, FunctionRef<double(const ClusterSpec&)> saving) {
    constexpr double kEnough = 0.4;
    // Each try is a simulation, and a link far down the ranking carries too little to pass alone.
    constexpr std::size_t kMaxTriedAlone = 4;
    if (ranking.empty()) return {};
    const double ofAll = saving(withEveryLinkDoubled(cluster));
    if (ofAll <= negligible) return {};
    const auto suffice = [&](std::span<const CausePart> links) {
        return saving(withFasterLinks(cluster, links, 2)) >= kEnough * ofAll;
    };
    if (suffice(ranking.first(1))) return {ranking.front()};
    if (ranking.size() == 1 || !suffice(ranking)) return {};
    for (std::size_t i = 1; i < std::min(ranking.size(), kMaxTriedAlone); ++i)
        if (suffice(ranking.subspan(i, 1))) return {ranking[i]};
    std::size_t tooFew = 1, enough = ranking.size();
    while (tooFew + 1 < enough) {
        const std::size_t middle = (tooFew + enough) / 2;
        (suffice(ranking.first(middle)) ? enough : tooFew) = middle;
    }
    return {ranking.begin(), ranking.begin() + static_cast<std::ptrdiff_t>(enough)};
}

}  // namespace rondo
