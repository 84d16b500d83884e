#include "net/rendezvous/connect_world.h"

#include <utility>

#include "net/data/ws_communicator.h"
#include "net/rendezvous/peer_listener.h"
#include "net/rendezvous/rendezvous.h"
#include "net/websocket/io_thread.h"

namespace rondo::net {

namespace {

/// Keeps a rank's rendezvous open, so that its peers can connect for as long as this object lives.
class OpenRendezvous {
  public:
    OpenRendezvous(PeerListener& listener, const WorldPlan& plan)
        : io_(listener.thread()),
          acceptor_(listener.acceptor()),
          rendezvous_(std::make_shared<Rendezvous>(*io_, plan, acceptor_->secure())) {
        io_->perform([&] {
            rendezvous_->begin();
            acceptor_->expect(rendezvous_);
        });
    }
    ~OpenRendezvous() {
        io_->perform([&] {
            acceptor_->forget(rendezvous_.get());
            rendezvous_->abandon();
        });
    }
    OpenRendezvous(const OpenRendezvous&) = delete;
    OpenRendezvous& operator=(const OpenRendezvous&) = delete;
    Rendezvous& get() const { return *rendezvous_; }

  private:
    const std::shared_ptr<IoThread> io_;
    const std::shared_ptr<PeerAcceptor> acceptor_;
    const std::shared_ptr<Rendezvous> rendezvous_;
};

/// Gives the connection to its lane, on that lane's thread. Returns the peer's route.
PeerRoute adopt(WsNetwork::Impl& network, const WorldPlan& plan, Rendezvous::Connected one) {
    // A server is on the host, so a tunnel or the relay leads over the same links as a direct connection.
    // The relay itself measures what is sent to a server.
    const int firstServer = plan.worldSize - plan.servers;
    const bool withServer = std::max(plan.rank, one.peer).value >= firstServer;
    LinkMonitor::Link& link = network.monitor->link(one.peer, one.lane);
    TransferSampler& transfers = network.monitor->transfers();
    link.countsArrivals =
        plan.clockOffset && withServer && (one.relayed ? plan.rank.value < firstServer : one.sameComputer);
    if (link.countsArrivals)
        transfers.watchArrivals(plan.rank, one.peer, one.socket, link.awaitedBytes);
    else if (!one.sameComputer && !(one.relayed && withServer))
        transfers.watch(plan.rank, one.peer, one.socket, one.relayed);
    if (plan.clockOffset) transfers.start(*plan.clockOffset);
    network.at(one.lane).add({one.peer}, one.dialled, std::move(one.connection));

    const std::lock_guard lock(network.routesMutex);
    PeerRoute& route = network.routes[one.peer];
    route = {one.dialled, one.address, one.relayed || route.relayed, one.sameComputer};
    return route;
}

}  // namespace

std::unique_ptr<WsNetwork> connectWorld(PeerListener& listener, const WorldPlan& plan) {
    std::shared_ptr<LinkTable> table;
    if (plan.shaped && !plan.linkTable.empty())
        table = std::make_shared<LinkTable>(
            plan.linkTable, ClusterLinks(*plan.shaped, plan.worldSize - plan.servers), plan.worldSize);
    const auto open = std::make_shared<OpenRendezvous>(listener, plan);
    Rendezvous& rendezvous = open->get();
    std::vector<Rendezvous::Connected> connections = rendezvous.await();
    if (table) table->removeName();  // every other rank has opened it before connecting to this one
    auto impl = std::make_unique<WsNetwork::Impl>();
    impl->rank = plan.rank;
    impl->worldSize = plan.worldSize;
    impl->shaper =
        std::make_shared<Shaper>(plan.shaped, plan.worldSize, plan.seed, plan.rank, plan.servers, table);
    impl->monitor = std::make_shared<LinkMonitor>(plan.rank, plan.worldSize);
    impl->rendezvous = open;
    for (const Lane lane : plan.lanes)
        impl->lanes[static_cast<std::size_t>(lane)] = std::make_unique<WsCommunicator>(
            WsCommunicator::Options{plan.rank, plan.worldSize, plan.generation, lane, plan.limits, plan.now,
                                    impl->shaper, impl->monitor, plan.slowMotion, &rendezvous});
    for (Rendezvous::Connected& one : connections) adopt(*impl, plan, std::move(one));
    if (plan.routeChosen)
        for (const auto& [peer, route] : impl->routes) plan.routeChosen(peer, route);

    rendezvous.passOnLater([&network = *impl, &kept = rendezvous.plan()](Rendezvous::Connected later) {
        const auto one = std::make_shared<Rendezvous::Connected>(std::move(later));
        network.at(one->lane).perform([&network, &kept, one] {
            const Rank peer = one->peer;
            const PeerRoute route = adopt(network, kept, std::move(*one));
            if (kept.routeChosen) kept.routeChosen(peer, route);
        });
    });
    return std::make_unique<WsNetwork>(std::move(impl));
}

}  // namespace rondo::net
