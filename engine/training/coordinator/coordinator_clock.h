#pragma once

#include <optional>
#include <stdexcept>
#include <utility>

#include "engine/comm/runtime.h"
#include "engine/training/coordinator/worker_pool.h"

namespace rondo {

/// The clock of a run with remote ranks: the pool's clock without pauses and evaluations, divided by the
/// slow-motion factor. began() and stoodStill() are in the pool's time. A Runtime without ranks.
class CoordinatorClock final : public Runtime {
  public:
    /// It stands at the run time `from` until resume(), so that start-up takes no run time.
    CoordinatorClock(const WorkerPool& pool, Nanoseconds from, double slowMotion)
        : pool_(pool),
          slowMotion_(slowMotion),
          pausedSince_(pool.now()),
          began_(*pausedSince_ - realTimeOf(from, slowMotion)) {}
    Nanoseconds began() const { return began_; }
    /// Pauses and evaluations until now.
    Nanoseconds stoodStill() const {
        return pausedSince_ ? paused_ + (pool_.now() - *pausedSince_) : paused_;
    }
    void pause() {
        if (!pausedSince_) pausedSince_ = pool_.now();
    }
    void resume() {
        if (pausedSince_) paused_ += pool_.now() - *std::exchange(pausedSince_, std::nullopt);
    }

    bool virtualTime() const override { return false; }
    Picoseconds now() const override {
        return runTimeOf(pausedSince_.value_or(pool_.now()) - began_ - paused_, slowMotion_);
    }
    void withStoppedClock(FunctionRef<void()> work) override {
        pause();
        work();
        resume();
    }

    int worldSize() const override { return 0; }
    void run(std::function<void(Rank)>) override { none(); }
    void cancel() override {}
    Communicator& communicator(Rank, Lane) override { none(); }
    const TrafficMeter& meter(Rank, Lane) const override { none(); }
    void observe(Rank, Lane, DeliveryObserver*) override { none(); }
    SideLane& sideLane(Rank) override { none(); }
    bool sideLaneOverlaps() const override { return false; }
    void charge(Picoseconds) override {}
    void idle(Picoseconds) override {}
    bool enterStep(Rank, Step) override { none(); }
    void whileOthersWait(Rank, FunctionRef<void()>) override { none(); }

  private:
    [[noreturn]] static void none() {
        throw std::logic_error("the ranks of this run are in other processes");
    }
    const WorkerPool& pool_;
    const double slowMotion_;
    std::optional<Nanoseconds> pausedSince_;
    const Nanoseconds began_;
    Nanoseconds paused_{0};
};

}  // namespace rondo
