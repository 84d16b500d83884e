#include "net/data/fair_nic.h"

#include <algorithm>
#include <limits>

namespace rondo::net {

std::shared_ptr<TransferTimes> FairNic::add(Rank peer, double bytes, double maxRate, Nanoseconds ready) {
    const FairFlow added{nextId_++, peer.value, 1, {0}, bytes, maxRate, secondsOf(ready)};
    flows_.insert(std::ranges::upper_bound(flows_, added.ready, {}, &FairFlow::ready), added);
    auto times = times_[added.id] = std::make_shared<TransferTimes>();

    const auto begins = [this](std::uint32_t id, double at) {
        times_[id]->begin = nanosecondsOf(picosecondsOf(at));
    };
    const auto willEnd = [this](std::uint32_t id, double at) {
        times_[id]->end = nanosecondsOf(picosecondsOf(at));
    };
    const auto hasEnded = [&](std::uint32_t id, double at) {
        willEnd(id, at);
        times_.erase(id);
    };
    const std::span capacity(&bytesPerSecond_, 1);
    const double before = settled_.reached();
    settled_.add(added.ready);
    advanceFlows(flows_, capacity, before, settled_.advance(), {begins, hasEnded});
    std::vector<FairFlow> future = flows_;
    advanceFlows(future, capacity, settled_.reached(), std::numeric_limits<double>::infinity(),
                 {begins, willEnd});
    return times;
}

}  // namespace rondo::net
