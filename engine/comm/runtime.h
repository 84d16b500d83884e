#pragma once

#include <functional>
#include <memory>

#include "engine/base/clock.h"
#include "engine/comm/communicator.h"
#include "engine/comm/links.h"
#include "engine/events/event.h"

namespace rondo {

/// Work that a rank does beside its computation, in the order in which it was posted.
class SideLane {
  public:
    virtual ~SideLane() = default;
    /// Never blocks. May be called inside a LibTorch call (a gradient hook), except on virtual networks,
    /// where a backward pass releases its gradients afterwards.
    virtual void post(std::function<void()> work) = 0;
    /// Waits until all posted work is done; rethrows its exception.
    virtual void finish() = 0;
};

/// Runs the ranks of a run: as threads on this computer, as fibers in virtual time, or one rank whose peers
/// are in other processes. Algorithms don't see it; the worker that runs them does.
class Runtime {
  public:
    virtual ~Runtime() = default;
    virtual int worldSize() const = 0;
    virtual bool virtualTime() const = 0;

    /// Runs `body(rank)` for all ranks at once and returns when all have returned. The first exception
    /// cancels the other ranks and is rethrown here. Once per runtime.
    virtual void run(std::function<void(Rank)> body) = 0;
    /// Makes every blocked or later call of every rank throw Cancelled. Any thread.
    virtual void cancel() = 0;

    virtual Communicator& communicator(Rank rank, Lane lane) = 0;
    virtual const TrafficMeter& meter(Rank rank, Lane lane) const = 0;
    virtual void observe(Rank rank, Lane lane, DeliveryObserver* observer) = 0;
    /// The rank's communication lane. On threads it has its own thread if a core is free for it; otherwise
    /// its work is done in finish().
    virtual SideLane& sideLane(Rank rank) = 0;
    virtual bool sideLaneOverlaps() const = 0;

    /// Run time: since the start of the run, without pauses and without the time in which all ranks waited
    /// for an evaluation.
    virtual Picoseconds now() const = 0;
    /// Whether the run is slowed down so that a user can watch it: events should then be sent at once.
    virtual bool slowed() const { return false; }
    /// Called when all ranks have finished a step. A slowed run waits here and then computes the next step at
    /// once, so that a viewer knows the whole step while it is shown.
    virtual void completeStep() {}
    /// Lets modelled time pass on the calling lane. Does nothing outside of virtual time, where work takes
    /// real time.
    virtual void charge(Picoseconds duration) = 0;
    /// Does `work`, which takes about `flops` operations, and then calls `meanwhile`, which charges its time.
    /// In virtual time another core may do the work during `meanwhile`, while other ranks run. So `work` must
    /// touch only this rank's tensors, and `meanwhile` none of them. Both have ended when it returns or
    /// throws.
    virtual void compute(double /*flops*/, FunctionRef<void()> work, FunctionRef<void()> meanwhile) {
        work();
        meanwhile();
    }

    /// Lets the calling lane idle for some time, modelled or real. Ends early once the run is to stop.
    virtual void idle(Picoseconds duration) = 0;

    /// Blocks the calling rank between two steps while the run is paused (RunControl::tryEnter). False: the
    /// run ends here.
    virtual bool enterStep(Rank rank, Step step) = 0;
    /// Does `work` with run time stopped. Only while no rank trains.
    virtual void withStoppedClock(FunctionRef<void()> work) = 0;
    /// Lets rank 0 do `work` while all other ranks wait and run time is stopped. Every worker calls it
    /// between the same two steps; in virtual time only rank 0 has to.
    virtual void whileOthersWait(Rank rank, FunctionRef<void()> work) = 0;
};

}  // namespace rondo
