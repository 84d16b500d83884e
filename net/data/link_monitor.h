#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <vector>

#include "net/data/transfer_sampler.h"
#include "net/wire/control_message.h"

namespace rondo::net {

/// What has crossed the connections of one rank in one world. The lanes' threads write it, and one other
/// thread samples it, also after the connections are gone.
class LinkMonitor {
  public:
    struct Link {
        std::atomic<std::int64_t> sent = 0;                  ///< messages that are completely in the kernel
        std::atomic<std::int64_t> received = 0;              ///< complete messages
        std::atomic<std::int64_t> bytes = 0;                 ///< received, also of incomplete messages
        std::atomic<bool> writing = false, reading = false;  ///< at some time since the last sample
        std::atomic<bool> broken = false, closed = false;
        /// For an ArrivalCounter. The connection keeps it up to date if the flag is set when it is made.
        std::atomic<std::int64_t> awaitedBytes = 0;
        bool countsArrivals = false;
    };

    LinkMonitor(Rank rank, int worldSize);

    Link& link(Rank peer, Lane lane) { return links_[peer.index()][static_cast<std::size_t>(lane)]; }
    /// This rank has given up its connections, so their end is not the network's fault.
    void close();
    std::vector<LinkProgress> sample();
    TransferSampler& transfers() { return transfers_; }

  private:
    const Rank rank_;
    std::vector<std::array<Link, 2>> links_;
    TransferSampler transfers_;
};

}  // namespace rondo::net
