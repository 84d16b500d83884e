#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "engine/comm/control/run_control.h"
#include "engine/comm/links.h"
#include "engine/comm/runtime.h"
#include "engine/comm/virtual_time/network_model.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// How a simulation starts. The times are those at which a resumed run continues.
struct VirtualStart {
    Picoseconds now{0};            ///< earliest time of any rank
    std::vector<CardTimes> cards;  ///< by rank; empty: all are free
    Picoseconds hurryUntil{0};     ///< the speed limit applies from then on
    /// While this returns true, rings of shape-only values are computed (ring_times.h). All links must be
    /// equal, intact and without jitter, and carry nothing but such rings.
    std::function<bool()> mayComputeRings = {};
    /// With computed rings, only this many of the first ranks have observers.
    int observedRanks = 0;
    int servers = 0;  ///< they are the last ranks
};

class VirtualRuntime : public Runtime {
  public:
    /// When the rank's network card is free after all that the rank has sent and received so far. Messages
    /// still on their way to it don't count.
    virtual CardTimes card(Rank rank) const = 0;
    /// Visits the `Data` messages that have been sent and not yet received.
    virtual void forEachInFlight(FunctionRef<void(Rank from, Rank to, ReceivedBytes)> visit) const = 0;
};

/// Runs all ranks as fibers of the calling thread, in exact virtual time on the cluster of the settings.
/// `control`, and `links` with injected faults, must outlive the runtime. `seed` is for jitter only.
std::unique_ptr<VirtualRuntime> makeVirtualRuntime(int worldSize, const ClusterSpec& cluster,
                                                   std::uint64_t seed, RunControl& control,
                                                   const LinkState* links = nullptr,
                                                   const VirtualStart& start = {});

class FlowRoutes;
class Scheduler;

/// The ranks of one of several runs that share a scheduler and its links. It cannot be paused.
class GuestRuntime : public VirtualRuntime {
  public:
    /// Used instead of run(), and returns at once. The last rank to return calls `onEnd`.
    virtual void start(std::function<void(Rank)> body, std::function<void()> onEnd) = 0;
    /// Unwinds the ranks and drops their messages. Not on a fiber. The runtime must be kept until the
    /// messages that have already left would have arrived.
    virtual void abort() = 0;
};
std::unique_ptr<GuestRuntime> makeGuestRuntime(Scheduler& scheduler, int worldSize, FlowRoutes& routes);

}  // namespace rondo
