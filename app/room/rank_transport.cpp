#include "app/room/rank_transport.h"

#include "engine/comm/cluster_links.h"
#include "engine/comm/gloo/gloo_network.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/spec_visitor.h"
#include "net/data/link_monitor.h"
#include "net/rendezvous/connect_world.h"
#include "net/websocket/url.h"

namespace rondo::cli {

namespace {

std::unique_ptr<RankNetwork> overGloo(const BeginWorld& world, int worldSize, const std::string& host,
                                      std::function<Nanoseconds()> now, const std::stop_token& stop) {
    const auto store = net::readListenAddress(world.glooStore);
    if (!store) throw BadInput(store.problems());
    GlooPlace place;
    place.storeHost = store->host.empty() ? host : store->host;
    place.storePort = store->port;
    place.rank = world.rank;
    place.worldSize = worldSize;
    place.world = std::to_string(world.run) + "." + std::to_string(world.generation);
    return makeGlooNetwork(place, std::move(now), stop);
}

/// For each pair of ranks the one that dials publishes it.
void publishRoutes(const net::WsNetwork& network, const BeginWorld& world, Nanoseconds now,
                   EventSink& events) {
    for (const PeerPlace& peer : world.peers) {
        const net::PeerRoute& route = network.routes().at(peer.rank);
        if (!peer.dial || (route.sameComputer && !route.relayed)) continue;
        RouteChosen chosen;
        chosen.stamp.run = world.run;
        chosen.stamp.rank = world.rank;
        chosen.stamp.at = now;
        chosen.peer = peer.rank;
        chosen.relayed = route.relayed;
        events.publish(chosen);
    }
}

/// The same for all ranks of a world, and for no other world, since no two listeners have rank 0's port.
std::string nameOnThisComputer(const BeginWorld& world, std::uint16_t ownPort) {
    const auto first = std::ranges::find(world.peers, Rank{0}, &PeerPlace::rank);
    return std::to_string(first == world.peers.end() ? ownPort : first->port) + '-' +
           std::to_string(world.runBegan.count()) + '-' + std::to_string(world.generation);
}

}  // namespace

std::unique_ptr<RankNetwork> connectRank(RankPlace place, const BeginWorld& world,
                                         std::function<Nanoseconds()> now, std::stop_token stop) {
    const auto spec = parseSpecOfHost(world.spec, world.shape);
    if (!spec) throw BadInput(spec.problems());
    // The dispatcher of a run that serves talks to the ranks as their coordinator only.
    const AlgorithmTraits traits = traitsOf(*spec);
    const int worldSize =
        static_cast<int>(spec->workers) + (traits.layout == RankLayout::Dispatcher ? 0 : traits.servers);
    if (!world.glooStore.empty()) return overGloo(world, worldSize, place.host, std::move(now), stop);

    net::WorldPlan plan;
    plan.rank = world.rank;
    plan.worldSize = worldSize;
    plan.servers = worldSize - static_cast<int>(spec->workers);
    plan.generation = world.generation;
    plan.peers = world.peers;
    if (place.byRelayOnly)
        for (PeerPlace& peer : plan.peers) peer.host.clear();
    // A rank doesn't know which lanes its peers use, so every pair gets connections for both.
    plan.lanes = {Lane::Compute, Lane::Communication};
    plan.now = std::move(now);
    plan.seed = static_cast<std::uint64_t>(spec->seed);
    if (spec->cluster.shaped) plan.shaped = shapedClusterOf(*spec);
    if (plan.shaped && plan.shaped->link.sharing == LinkSharing::Fair && sharesLinksBetweenRanks(*spec))
        plan.linkTable = nameOnThisComputer(world, place.listener.port());
    plan.slowMotion = slowMotionOf(*spec);
    plan.stop = std::move(stop);
    plan.relay = std::move(place.relay);
    plan.progress = std::move(place.progress);
    if (spec->runOn == RunOn::Lab) plan.clockOffset = place.clockOffset;
    auto network = net::connectWorld(place.listener, plan);
    place.connected(network->monitor());
    publishRoutes(*network, world, plan.now(), place.events);
    return network;
}

void connectProbe(net::PeerListener& listener, std::optional<net::RelayAccess> relay, const BeginWorld& world,
                  const std::stop_token& stop, FunctionRef<void(const ProbeRank&)> work) {
    using std::chrono::milliseconds;
    Rank host = world.rank;
    std::set<int> peers;
    for (const PeerPlace& peer : world.peers) {
        host = std::max(host, peer.rank);
        peers.insert(peer.rank.value);
    }
    if (world.rank.value < 0 || host.value > RunLimits::workers)
        throw CommError(CommError::Kind::WrongPeer, "the probe has an invalid rank");
    for (int rank = 0; rank <= host.value; ++rank)
        if (areProbePartners(rank, world.rank.value, host.value + 1) && !peers.contains(rank))
            throw CommError(CommError::Kind::WrongPeer, "the probe lacks rank " + std::to_string(rank));
    const auto network = net::connectWorld(listener, {.rank = world.rank,
                                                      .worldSize = host.value + 1,
                                                      .generation = world.generation,
                                                      .peers = world.peers,
                                                      .now = [] { return Nanoseconds{0}; },
                                                      .fullMesh = false,
                                                      .deadline = milliseconds(5000),
                                                      .reverseAfter = milliseconds(400),
                                                      .relay = std::move(relay),
                                                      .relayAfter = milliseconds(1200),
                                                      .stop = stop,
                                                      .clockOffset = Nanoseconds{0}});
    const std::stop_callback cancel(stop, [&] { network->cancel("the probe has ended"); });
    ProbeRank own{network->communicator(Lane::Compute),
                  [began = steadyNow()] { return secondsOf(steadyNow() - began); }};
    own.transferredTo = [&](int peer) { return network->monitor()->transfers().totalTo(Rank{peer}); };
    // The relay is on the host, so it is no detour on the way there.
    for (const auto& [peer, route] : network->routes())
        if (route.relayed ? peer != host && world.rank != host : route.sameComputer)
            own.indirect.insert(peer.value);
    work(own);
    network->leave();
}

}  // namespace rondo::cli
