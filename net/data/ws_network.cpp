#include "net/data/ws_network.h"

#include <stdexcept>
#include <utility>

#include "net/data/ws_communicator.h"

namespace rondo::net {

WsNetwork::WsNetwork(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

WsNetwork::~WsNetwork() {
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    if (impl_->sentEnd)
        for (const auto& lane : impl_->lanes)
            if (lane) lane->drain(until);
}

Rank WsNetwork::rank() const {
    return impl_->rank;
}
int WsNetwork::worldSize() const {
    return impl_->worldSize;
}
Communicator& WsNetwork::communicator(Lane lane) {
    return impl_->at(lane);
}
const TrafficMeter& WsNetwork::meter(Lane lane) const {
    return impl_->at(lane).meter;
}
void WsNetwork::observe(Lane lane, DeliveryObserver* observer) {
    impl_->at(lane).observer = observer;
}
void WsNetwork::settle(Lane lane) {
    impl_->at(lane).settle();
}
void WsNetwork::feel(const LinkState& links) {
    impl_->shaper->feel(links);
}
void WsNetwork::leave() {
    if (std::exchange(impl_->sentEnd, true)) return;
    for (const auto& lane : impl_->lanes)
        if (lane) lane->sendEnd();
}
void WsNetwork::cancel(const std::string& why) {
    for (const auto& lane : impl_->lanes)
        if (lane) lane->cancel(why);
}
std::map<Rank, PeerRoute> WsNetwork::routes() const {
    const std::lock_guard lock(impl_->routesMutex);
    return impl_->routes;
}
std::shared_ptr<LinkMonitor> WsNetwork::monitor() const {
    return impl_->monitor;
}

WsCommunicator& WsNetwork::Impl::at(Lane lane) {
    auto& end = lanes[static_cast<std::size_t>(lane)];
    if (!end) throw std::logic_error("this lane was not connected");
    return *end;
}

}  // namespace rondo::net
