#include "app/room/rank_endpoint.h"

#include <algorithm>

#include "engine/comm/gloo/sockets.h"

namespace rondo::cli {

RankEndpoint RankEndpoint::of(const net::MemberInfo& member) {
    return {.address = member.address,
            .offered = member.offeredAddresses,
            .port = member.peerPort,
            .hostAddress = member.reachedAt,
            .tunnelled = member.situation.tunnelled};
}

bool RankEndpoint::sharesComputerWith(const RankEndpoint& other) const {
    // Behind a router with NAT, different computers come from the same address.
    if (!offered.empty() && !other.offered.empty() && offered != other.offered) return false;
    return address == other.address || (isLoopback(address) && isLoopback(other.address));
}

std::string RankEndpoint::addressesFor(const RankEndpoint& dialler) const {
    if (port == 0) return {};
    const bool isInHost = hostAddress.empty();
    if (isInHost && !dialler.hostAddress.empty()) return dialler.tunnelled ? "" : dialler.hostAddress;
    if (sharesComputerWith(dialler)) return address;
    std::string all = tunnelled ? "" : address;
    for (const std::string& own : offered) {
        // An address that both have, such as that of Docker's bridge, leads back to the dialler.
        if (isLoopback(own) || std::ranges::count(dialler.offered, own) > 0) continue;
        if (tunnelled || own != address) all += (all.empty() ? "" : " ") + own;
    }
    return all;
}

}  // namespace rondo::cli
