#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/ids.h"

namespace rondo::net {

/// When a transfer on a FairNic begins and ends, if no other one is added. Any thread may read it.
struct TransferTimes {
    std::atomic<Nanoseconds> begin, end;
};

/// One direction of a NIC whose transfers get max-min fair shares. Transfers with the same peer take turns.
/// Unlike the simulator's SharedLinks, it predicts each end, and accepts a transfer that began in the past,
/// because a rank hears of a message only when it reads its connection. One thread at a time.
class FairNic {
  public:
    explicit FairNic(double bytesPerSecond) : bytesPerSecond_(bytesPerSecond) {}

    /// Also updates the times of the transfers that it slows down. `maxRate` is in bytes per second.
    std::shared_ptr<const TransferTimes> add(Rank peer, double bytes, double maxRate, Nanoseconds ready);

  private:
    struct Transfer {
        Rank peer;
        double bytesLeft = 0, maxRate = 0, ready = 0;
        std::shared_ptr<TransferTimes> times;
        double rate = 0;  ///< 0 until it begins
    };
    /// Gives a rate to each transfer that is under way at `now`, and returns these.
    std::vector<Transfer*> share(std::vector<Transfer>& transfers, double now) const;
    /// Moves the transfers from `now` to `until`, sets their times, and removes those that end.
    void advance(std::vector<Transfer>& transfers, double now, double until) const;

    const double bytesPerSecond_;
    std::vector<Transfer> transfers_;  ///< as they are at `settled_`, by `ready`
    double settled_ = 0;               ///< no later transfer changes what happened before this second
    std::deque<double> latestReady_;
};

}  // namespace rondo::net
