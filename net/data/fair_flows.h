#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/functions.h"

// Max-min fair sharing for traffic shaping. Unlike the simulator's SharedLinks, it predicts each end, and
// accepts a transfer that began in the past, because a rank hears of a message only when it reads its
// connection.

namespace rondo::net {

/// When a transfer begins and ends, if no other one is added.
struct TransferTimes {
    std::atomic<Nanoseconds> begin, end;  ///< any thread may read them

    virtual ~TransferTimes() = default;
    /// Once `end` has come, learns whether other processes have delayed the transfer. True if they have.
    virtual bool update(Nanoseconds /*now*/) { return false; }
};

/// A transfer that competes for some links. Times are in seconds, and rates in bytes per second. It can live
/// in shared memory.
struct FairFlow {
    std::uint32_t id = 0;
    std::int32_t connection = 0;  ///< flows on the same connection take turns
    std::uint32_t linkCount = 0;
    std::array<std::uint32_t, 7> links{};  ///< indices into the capacities
    double bytesLeft = 0, maxRate = 0, ready = 0;
    double rate = 0;  ///< 0 until it begins
};

/// Tells how far the flows can be settled: a new flow may have been ready before the latest ones, but not
/// before all of them. It can live in shared memory, where zeros are its initial state.
class SettledTime {
  public:
    void add(double ready) { latest_[added_++ % latest_.size()] = ready; }
    /// No later flow changes what happened before this second.
    double reached() const { return reached_; }
    /// Moves that second on as far as possible, and returns it.
    double advance();

  private:
    std::array<double, 32> latest_{};
    std::uint64_t added_ = 0;
    double reached_ = 0;
};

struct FlowObserver {
    FunctionRef<void(std::uint32_t id, double seconds)> begins, ends;
};
/// Moves `flows`, which are sorted by `ready`, from `now` to `until`, and removes those that end.
void advanceFlows(std::vector<FairFlow>& flows, std::span<const double> capacities, double now, double until,
                  const FlowObserver& observer);

}  // namespace rondo::net
