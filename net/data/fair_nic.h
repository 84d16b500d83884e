#pragma once

#include <map>
#include <memory>
#include <vector>

#include "engine/base/ids.h"
#include "net/data/fair_flows.h"

namespace rondo::net {

/// One direction of a NIC whose transfers get max-min fair shares. Transfers with the same peer take turns.
/// One thread at a time.
class FairNic {
  public:
    explicit FairNic(double bytesPerSecond) : bytesPerSecond_(bytesPerSecond) {}

    /// Also updates the times of the transfers that it slows down. `maxRate` is in bytes per second.
    std::shared_ptr<TransferTimes> add(Rank peer, double bytes, double maxRate, Nanoseconds ready);

  private:
    const double bytesPerSecond_;
    std::vector<FairFlow> flows_;  ///< as they are at the settled time, by `ready`
    std::map<std::uint32_t, std::shared_ptr<TransferTimes>> times_;  ///< by flow
    std::uint32_t nextId_ = 0;
    SettledTime settled_;
};

}  // namespace rondo::net
