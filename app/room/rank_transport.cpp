#include "app/room/rank_transport.h"

#include "engine/algorithms/topology.h"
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

/// The peers with which the strategy does not let this rank exchange messages.
std::set<Rank> unusedPeers(RunSpec spec, const BeginWorld& world) {
    std::set<Rank> unused;
    if (world.rank.value >= spec.workers) return unused;
    for (const PeerPlace& peer : world.peers)
        if (peer.rank.value < spec.workers) unused.insert(peer.rank);
    if (!serves(spec) && serversOf(spec) > 0) return unused;
    const auto keepPartners = [&] {
        for (const auto& [from, to] :
             topologyOf(spec, (world.peers.size() + 2) * (world.peers.size() + 2)).links)
            if (from == world.rank || to == world.rank) unused.erase(from == world.rank ? to : from);
    };
    keepPartners();
    auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    if (!allReduce || allReduce->collective != Collective::Auto) return unused;
    for (const Collective candidate :
         {Collective::Ring, Collective::Tree, Collective::HalvingDoubling, Collective::Hierarchical}) {
        allReduce->collective = candidate;
        keepPartners();
    }
    return unused;
}

/// For each pair of ranks the one that should dial publishes it.
void publishRoute(const PeerPlace& peer, const net::PeerRoute& route, const Stamp& stamp, EventSink& events) {
    if (!peer.dial || (route.sameComputer && !route.relayed)) return;
    RouteChosen chosen;
    chosen.stamp = stamp;
    chosen.peer = peer.rank;
    chosen.relayed = route.relayed;
    events.publish(chosen);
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
    if (plan.shaped && sharesFairly(*plan.shaped) && sharesLinksBetweenRanks(*spec))
        plan.linkTable = nameOnThisComputer(world, place.listener.port());
    plan.slowMotion = slowMotionOf(*spec);
    plan.stop = std::move(stop);
    plan.relay = std::move(place.relay);
    if (place.expectsRelay) {
        plan.reverseAfter = std::chrono::milliseconds(200);
        plan.relayAfter = std::chrono::milliseconds(600);
    }
    plan.progress = std::move(place.progress);
    if (spec->runOn == RunOn::Lab) plan.clockOffset = place.clockOffset;
    // Ranks that share a link table learn from their connections that all others have opened it.
    if (plan.linkTable.empty()) plan.deferred = unusedPeers(*spec, world);
    plan.routeChosen = [peers = world.peers, run = world.run, own = world.rank, runTime = plan.now,
                        &events = place.events](Rank peer, const net::PeerRoute& route) {
        publishRoute(*std::ranges::find(peers, peer, &PeerPlace::rank), route,
                     {.run = run, .rank = own, .at = runTime()}, events);
    };
    auto network = net::connectWorld(place.listener, plan);
    place.connected(network->monitor());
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
    own.reachesWorkersByRelayOnly =
        peers.size() > 1 && std::ranges::all_of(network->routes(), [host](const auto& entry) {
            return entry.first == host || entry.second.relayed;
        });
    work(own);
    network->leave();
}

}  // namespace rondo::cli
