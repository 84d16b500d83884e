#include "engine/comm/virtual_time/flow_routes.h"

#include <array>
#include <map>
#include <tuple>

#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/slow_start.h"

namespace rondo {

namespace {

/// Links are numbered in pairs, outgoing and then incoming: those of the ranks, the relay, the sites and the
/// shared media.
class FairRoutes final : public FlowRoutes {
  public:
    FairRoutes(Scheduler& scheduler, const ClusterSpec& cluster, int ranks, std::uint64_t seed,
               const LinkState* faults, int servers)
        : scheduler_(scheduler),
          links_(scheduler, LinkSharing::Fair),
          cluster_(cluster, ranks - servers),
          faults_(faults),
          jitter_(cluster.link.jitterUs * 1e-6),
          random_(seedFor(seed, "network")) {
        addLinks(NetworkLink::Kind::Machine, ranks + 1);
        addLinks(NetworkLink::Kind::Uplink, cluster_.sitesOf(ranks));
        addLinks(NetworkLink::Kind::Medium, 1 + static_cast<int>(cluster.sites.size()));
    }

    SharedLinks& links() override { return links_; }
    bool overlapsSends() const override { return true; }

    Route between(Rank from, Rank to) override {
        const double slowness = faults_ ? faults_->slowness(from, to, scheduler_.now()) : 1;
        Route route = direct(from.value, cluster_.relayOf(from.value, to.value).value_or(to.value), slowness);
        if (faults_) route.opens = faults_->openFrom(from, to, scheduler_.now());
        return route;
    }

    std::optional<Route> afterRelay(Rank from, Rank to) override {
        const auto relay = cluster_.relayOf(from.value, to.value);
        return relay ? std::optional(direct(*relay, to.value, 1)) : std::nullopt;
    }

  private:
    void addLinks(NetworkLink::Kind kind, int count) {
        for (int i = 0; i < 2 * count; ++i)
            first_[static_cast<std::size_t>(kind)] =
                links_.addLink(cluster_.terms({{kind, i / 2}, i % 2 == 0}).bytesPerSecond) - i;
    }

    Route direct(int from, int to, double slowness) {
        const LinkTerms terms = cluster_.between(from, to);
        Route route{.latency = picosecondsOf(terms.latency * slowness + jitter_ * random_.uniform())};
        for (const auto& [link, outgoing] : cluster_.path(from, to))
            route.path.push_back(first_[static_cast<std::size_t>(link.kind)] + 2 * link.index +
                                 (outgoing ? 0 : 1));
        if (slowness != 1) route.path.push_back(degradedLink(from, to, terms.bytesPerSecond / slowness));
        if (startsSlowly(terms.latency))
            route.longPath = {terms.latency * slowness, terms.bytesPerSecond / slowness};
        return route;
    }

    /// A link that only these two ranks use, so that the others get the bandwidth that they leave.
    int degradedLink(int from, int to, double bytesPerSecond) {
        const auto [link, isNew] = degraded_.try_emplace({from, to, bytesPerSecond});
        if (isNew) link->second = links_.addLink(bytesPerSecond);
        return link->second;
    }

    Scheduler& scheduler_;
    SharedLinks links_;
    const ClusterLinks cluster_;
    const LinkState* const faults_;
    std::array<int, 3> first_{};  ///< the number of the first link of each kind
    std::map<std::tuple<int, int, double>, int> degraded_;
    const double jitter_;
    Random random_;
};

}  // namespace

std::unique_ptr<FlowRoutes> makeFairRoutes(Scheduler& scheduler, const ClusterSpec& cluster, int ranks,
                                           std::uint64_t seed, const LinkState* faults, int servers) {
    return std::make_unique<FairRoutes>(scheduler, cluster, ranks, seed, faults, servers);
}

}  // namespace rondo
