#include "engine/comm/virtual_time/flow_routes.h"

#include <array>

#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"

namespace rondo {

namespace {

/// Links are numbered in pairs, outgoing and then incoming: those of the ranks, the relay, the racks and the
/// shared medium.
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
        addLinks(NetworkLink::Kind::Uplink, cluster_.rackSize() > 0 ? ranks / cluster_.rackSize() + 1 : 0);
        addLinks(NetworkLink::Kind::Medium, 1);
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
        const double latency = cluster_.between(from, to).latency * slowness;
        Route route{.latency = picosecondsOf(latency + jitter_ * random_.uniform()), .slowness = slowness};
        for (const auto& [link, outgoing] : cluster_.path(from, to))
            route.path.push_back(first_[static_cast<std::size_t>(link.kind)] + 2 * link.index +
                                 (outgoing ? 0 : 1));
        return route;
    }

    Scheduler& scheduler_;
    SharedLinks links_;
    const ClusterLinks cluster_;
    const LinkState* const faults_;
    std::array<int, 3> first_{};  ///< the number of the first link of each kind
    const double jitter_;
    Random random_;
};

}  // namespace

std::unique_ptr<FlowRoutes> makeFairRoutes(Scheduler& scheduler, const ClusterSpec& cluster, int ranks,
                                           std::uint64_t seed, const LinkState* faults, int servers) {
    return std::make_unique<FairRoutes>(scheduler, cluster, ranks, seed, faults, servers);
}

}  // namespace rondo
