#include "engine/account/step_network.h"

#include <algorithm>
#include <array>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/phrases.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/spec/sites.h"

namespace rondo {

StepNetwork::StepNetwork(const ResolvedRun& run, const std::map<RankPair, PairTraffic>& connections)
    : spec_(run.spec()),
      links_(ClusterLinks::ofTraffic(spec_)),
      titles_(rankTitles(spec_, run.data().clientNames)) {
    if (clientsOf(spec_)) devices_ = profilesOfClients(asSimulation(spec_));
    for (const auto& [ends, traffic] : connections)
        for (const LinkDirection direction : pathOf(ends)) {
            LinkWork& link =
                loads_.try_emplace(direction, LinkWork{direction, rateOf(direction)}).first->second;
            link.bytes += traffic.bytes;
            link.messages += traffic.messages;
            ++link.connections;
            link.smallest = std::min(link.smallest, traffic.bytes);
            link.largest = std::max(link.largest, traffic.bytes);
        }
}

std::vector<LinkDirection> StepNetwork::pathOf(RankPair ends) const {
    if (spec_.cluster.times.messageMs) return {};
    const auto relay = links_.relayOf(ends.first, ends.second);
    const ClusterLinks::Path first = links_.path(ends.first, relay.value_or(ends.second));
    std::vector<LinkDirection> path(first.begin(), first.end());
    if (relay) std::ranges::copy(links_.path(*relay, ends.second), std::back_inserter(path));
    return path;
}

LinkTerms StepNetwork::termsOf(RankPair ends) const {
    const auto [from, to] = ends;
    if (const auto given = spec_.cluster.times.messageMs; given && devices_.empty())
        return {.latency = *given / 1e3};
    if (const auto relay = links_.relayOf(from, to)) {
        const LinkTerms there = links_.between(from, *relay), on = links_.between(*relay, to);
        return {there.latency + on.latency, 1 / (1 / there.bytesPerSecond + 1 / on.bytesPerSecond)};
    }
    const int client = std::min(from, to);
    if (client >= std::ssize(devices_)) return links_.between(from, to);
    LinkTerms terms{.latency =
                        std::max({devices_[static_cast<std::size_t>(client)].latency,
                                  links_.nic(std::max(from, to)).latency, links_.uplinkLatency(from, to)})};
    for (const LinkDirection direction : links_.path(from, to))
        terms.bytesPerSecond = std::min(terms.bytesPerSecond, rateOf(direction));
    return terms;
}

std::optional<LinkDirection> StepNetwork::limitOf(RankPair ends, bool isShared) const {
    // A client then has the link of whichever worker is free.
    const bool linksAreUnknown =
        !devices_.empty() && spec_.cluster.clientsOnWorkers && !spec_.cluster.overrides.empty();
    const std::vector<LinkDirection> path = pathOf(ends);
    if (path.empty() || linksAreUnknown) return std::nullopt;
    return std::ranges::max(path, {}, [&](LinkDirection direction) {
        const LinkWork load = loadOf(direction);
        const double first = isShared ? static_cast<double>(load.connections > 1) : -load.bytesPerSecond;
        // As a float, so that the sender's link wins against one that is equal but for rounding.
        return std::pair(first, static_cast<float>(load.seconds()));
    });
}

LinkWork StepNetwork::loadOf(LinkDirection direction) const {
    const auto found = loads_.find(direction);
    return found != loads_.end() ? found->second : LinkWork{direction, rateOf(direction)};
}

double StepNetwork::rateOf(LinkDirection direction) const {
    const NetworkLink& link = direction.link;
    if (link.kind != NetworkLink::Kind::Machine || link.index >= std::ssize(devices_))
        return links_.terms(direction).bytesPerSecond;
    const DeviceProfile& device = devices_[static_cast<std::size_t>(link.index)];
    return direction.outgoing ? device.upPerSecond : device.downPerSecond;
}

int StepNetwork::workers() const {
    return static_cast<int>(clientsOf(spec_) ? clientsOf(spec_)->clients : spec_.workers);
}

bool StepNetwork::isServer(const NetworkLink& link) const {
    return link.kind == NetworkLink::Kind::Machine && link.index >= workers() &&
           link.index < workers() + serversOf(spec_);
}

int StepNetwork::siteOfUplink(const NetworkLink& link) const {
    return spec_.cluster.link.sharing == LinkSharing::Fifo ? links_.siteOf(link.index) : link.index;
}

std::string StepNetwork::nameOfWorker(int rank) const {
    const auto index = static_cast<std::size_t>(rank);
    if (index < titles_.size() && !titles_[index].empty()) return titles_[index];
    if (clientsOf(spec_)) return "client " + std::to_string(rank);
    const bool isStage = meshOf(spec_).pipeline > 1 && meshOf(spec_).pipeline == watchedRanks(spec_);
    return (isStage ? "stage " : "worker ") + std::to_string(rank);
}

std::string StepNetwork::nameOfSite(int site) const {
    const auto& sites = spec_.cluster.sites;
    return site < std::ssize(sites) ? sites[static_cast<std::size_t>(site)].name
                                    : "rack " + std::to_string(site);
}

std::string StepNetwork::nameOfLink(const NetworkLink& link) const {
    if (link.kind == NetworkLink::Kind::Medium)
        return link.index == 0 ? "the shared medium" : "the shared medium of " + nameOfSite(link.index - 1);
    if (link.kind == NetworkLink::Kind::Uplink) {
        const bool isShared = spec_.cluster.link.sharing != LinkSharing::Fifo;
        return isShared ? "the uplink of " + nameOfSite(link.index) : nameOfWorker(link.index) + "'s uplink";
    }
    if (link.index < workers()) return nameOfWorker(link.index) + "'s link";
    if (links_.isAggregator(link.index))
        return "the link of the aggregator in " + nameOfSite(links_.siteOf(link.index));
    if (serversOf(spec_) == 0) return "the relay's link";
    return serversOf(spec_) > 1 ? "server " + std::to_string(link.index - workers()) + "'s link"
                                : "the server's link";
}

std::string StepNetwork::nameOfLinksLike(const NetworkLink& link) const {
    if (link.kind == NetworkLink::Kind::Medium) return "the shared media";
    if (link.kind == NetworkLink::Kind::Uplink) return "the uplinks";
    if (link.index < workers()) return clientsOf(spec_) ? "the clients' links" : "the workers' links";
    return isServer(link) ? "the servers' links" : "the aggregators' links";
}

std::string asSubject(const std::string& name) {
    constexpr std::array kNouns{"the ", "worker ", "client ", "stage ", "server "};
    const bool isNoun = std::ranges::any_of(kNouns, [&](const char* noun) { return name.starts_with(noun); });
    return isNoun ? capitalised(name) : name;
}

}  // namespace rondo
