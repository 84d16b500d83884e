#include "net/rendezvous/connect_world.h"

#include <utility>

#include "net/data/ws_communicator.h"
#include "net/rendezvous/peer_listener.h"
#include "net/rendezvous/rendezvous.h"
#include "net/websocket/io_thread.h"

namespace rondo::net {

namespace {

std::vector<Rendezvous::Connected> connectAll(PeerListener& listener, const WorldPlan& plan) {
    IoThread& io = *listener.thread();
    PeerAcceptor& acceptor = *listener.acceptor();
    const auto rendezvous = std::make_shared<Rendezvous>(io, plan, acceptor.secure());
    io.perform([&] {
        acceptor.expect(rendezvous);
        rendezvous->begin();
    });
    struct Finish {
        const std::function<void()> finish;
        ~Finish() { finish(); }
    } const atTheEnd{[&] {
        io.perform([&] {
            acceptor.forget(rendezvous.get());
            rendezvous->abandon();
        });
    }};
    return rendezvous->await();
}

}  // namespace

std::unique_ptr<WsNetwork> connectWorld(PeerListener& listener, const WorldPlan& plan) {
    std::shared_ptr<LinkTable> table;
    if (plan.shaped && !plan.linkTable.empty())
        table = std::make_shared<LinkTable>(
            plan.linkTable, ClusterLinks(*plan.shaped, plan.worldSize - plan.servers), plan.worldSize);
    std::vector<Rendezvous::Connected> connections = connectAll(listener, plan);
    if (table) table->removeName();  // every other rank has opened it before connecting to this one
    auto impl = std::make_unique<WsNetwork::Impl>();
    impl->rank = plan.rank;
    impl->worldSize = plan.worldSize;
    impl->shaper =
        std::make_shared<Shaper>(plan.shaped, plan.worldSize, plan.seed, plan.rank, plan.servers, table);
    impl->monitor = std::make_shared<LinkMonitor>(plan.rank, plan.worldSize);
    for (const Lane lane : plan.lanes)
        impl->lanes[static_cast<std::size_t>(lane)] = std::make_unique<WsCommunicator>(
            WsCommunicator::Options{plan.rank, plan.worldSize, plan.generation, lane, plan.limits, plan.now,
                                    impl->shaper, impl->monitor, plan.slowMotion});
    for (Rendezvous::Connected& one : connections) {
        PeerRoute& route = impl->routes[one.peer];
        route = {one.dialled, one.address, one.relayed || route.relayed, one.sameComputer};
        // A server is on the host, so a tunnel or the relay leads over the same links as a direct connection.
        // The relay itself measures what is sent to a server.
        const int firstServer = plan.worldSize - plan.servers;
        const bool withServer = std::max(plan.rank, one.peer).value >= firstServer;
        LinkMonitor::Link& link = impl->monitor->link(one.peer, one.lane);
        link.countsArrivals = plan.clockOffset && withServer &&
                              (one.relayed ? plan.rank.value < firstServer : one.sameComputer);
        if (link.countsArrivals)
            impl->monitor->transfers().watchArrivals(plan.rank, one.peer, one.socket, link.awaitedBytes);
        else if (!one.sameComputer && !(one.relayed && withServer))
            impl->monitor->transfers().watch(plan.rank, one.peer, one.socket, one.relayed);
        impl->at(one.lane).add({one.peer}, one.dialled, std::move(one.connection));
    }
    if (plan.clockOffset) impl->monitor->transfers().start(*plan.clockOffset);
    return std::make_unique<WsNetwork>(std::move(impl));
}

}  // namespace rondo::net
