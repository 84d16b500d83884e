#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "net/membership/member_registry.h"

namespace rondo::cli {

/// Where a rank listens for its peers, as far as the host knows.
struct RankEndpoint {
    std::string address;                    ///< from which the host sees it come
    std::vector<std::string> offered = {};  ///< its own addresses, unless it listens on the loopback
    std::uint16_t port = 0;                 ///< 0 if it does not listen
    std::string hostAddress = {};  ///< at which it reaches the host; empty for a rank in the host's process
    bool tunnelled = false;

    static RankEndpoint of(const net::MemberInfo& member);
    bool sharesComputerWith(const RankEndpoint& other) const;
    /// PeerPlace::host: the addresses that `dialler` should try, separated by spaces.
    std::string addressesFor(const RankEndpoint& dialler) const;
};

}  // namespace rondo::cli
