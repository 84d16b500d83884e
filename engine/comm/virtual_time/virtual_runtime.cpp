#include "engine/comm/virtual_time/virtual_runtime.h"

#include <algorithm>
#include <deque>

#include "engine/base/platform/cores.h"
#include "engine/base/shared_work.h"
#include "engine/comm/virtual_time/flow_routes.h"
#include "engine/comm/virtual_time/virtual_network.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

/// A rank's communication lane. Its fiber starts with the first work that is posted.
class FiberLane final : public SideLane {
  public:
    FiberLane(Scheduler& scheduler, Rank rank) : scheduler_(scheduler), rank_(rank) {}

    void post(std::function<void()> work) override {
        waiting_.push_back(std::move(work));
        if (!spawned_) {
            spawned_ = true;
            fiber_ = scheduler_.spawn([this] { serve(); },
                                      "rank " + std::to_string(rank_.value) + " (communication)");
        } else if (idle_) {
            idle_ = false;
            scheduler_.wakeAt(scheduler_.now(), rank_.value, fiber_);
        }
    }

    void finish() override {
        if (waiting_.empty() && !busy_) return;
        finisher_ = scheduler_.current();
        finishing_ = true;
        scheduler_.suspend([] { return std::string(Scheduler::kOwnLane); });
    }

    void abort() {
        if (spawned_) scheduler_.cancel(fiber_);
    }

    /// Lets the fiber return, without which the run can't end.
    void close() {
        closing_ = true;
        if (idle_) {
            idle_ = false;
            scheduler_.wakeAt(scheduler_.now(), rank_.value, fiber_);
        }
    }

  private:
    void serve() {
        for (;;) {
            while (!waiting_.empty()) {
                const auto work = std::move(waiting_.front());
                waiting_.pop_front();
                busy_ = true;
                work();
                busy_ = false;
            }
            if (finishing_) {
                finishing_ = false;
                scheduler_.wakeAt(scheduler_.now(), rank_.value, finisher_);
            }
            if (closing_) return;
            idle_ = true;
            scheduler_.suspend([] { return std::string("work"); });
        }
    }

    Scheduler& scheduler_;
    const Rank rank_;
    std::deque<std::function<void()>> waiting_;
    bool spawned_ = false, idle_ = false, busy_ = false, finishing_ = false, closing_ = false;
    FiberId fiber_ = 0, finisher_ = 0;
};

class FiberRuntime final : public GuestRuntime {
  public:
    FiberRuntime(int worldSize, const ClusterSpec& cluster, std::uint64_t seed, RunControl& control,
                 const LinkState* links, const VirtualStart& start)
        : worldSize_(worldSize),
          control_(&control),
          ownScheduler_(std::in_place, &control, start.now),
          scheduler_(*ownScheduler_),
          ownRoutes_(sharesFairly(cluster)
                         ? makeFairRoutes(scheduler_, cluster, worldSize, seed, links, start.servers)
                         : nullptr),
          network_(scheduler_, NetworkModel(cluster, worldSize, seed, links, start.servers), worldSize,
                   ownRoutes_.get()) {
        scheduler_.hurryUntil(start.hurryUntil);
        network_.computeRingsWhile(start.mayComputeRings, start.observedRanks);
        for (std::size_t rank = 0; rank < start.cards.size(); ++rank)
            network_.startAt(Rank{static_cast<std::int32_t>(rank)}, start.cards[rank]);
    }
    FiberRuntime(Scheduler& scheduler, int worldSize, FlowRoutes& routes)
        : worldSize_(worldSize),
          scheduler_(scheduler),
          network_(scheduler_, NetworkModel({}, worldSize, 0), worldSize, &routes) {}

    int worldSize() const override { return worldSize_; }
    bool virtualTime() const override { return true; }
    Communicator& communicator(Rank rank, Lane lane) override { return network_.communicator(rank, lane); }
    const TrafficMeter& meter(Rank rank, Lane lane) const override { return network_.meter(rank, lane); }
    void observe(Rank rank, Lane lane, DeliveryObserver* observer) override {
        network_.observe(rank, lane, observer);
    }
    CardTimes card(Rank rank) const override { return network_.card(rank); }
    void forEachInFlight(FunctionRef<void(Rank, Rank, ReceivedBytes)> visit) const override {
        network_.forEachInFlight(visit);
    }
    SideLane& sideLane(Rank rank) override { return sideLanes_[rank.index()]; }
    bool sideLaneOverlaps() const override { return true; }
    Picoseconds now() const override { return scheduler_.now(); }
    bool slowed() const override { return scheduler_.slowed(); }
    void completeStep() override { scheduler_.runAhead(); }

    void start(std::function<void(Rank)> body, std::function<void()> onEnd) override {
        body_ = std::move(body);
        onEnd_ = std::move(onEnd);
        for (Rank rank{0}; rank.value < worldSize_; ++rank.value) {
            fibers_.push_back(scheduler_.spawn(
                [this, rank] {
                    body_(rank);
                    sideLanes_[rank.index()].close();
                    if (++returned_ == worldSize_) onEnd_();
                },
                "rank " + std::to_string(rank.value)));
        }
    }
    void run(std::function<void(Rank)> body) override {
        start(std::move(body), [] {});
        scheduler_.run();
    }
    void abort() override {
        for (FiberLane& lane : sideLanes_) lane.abort();
        for (const FiberId fiber : fibers_) scheduler_.cancel(fiber);
        network_.cancelFlows();
    }
    void cancel() override { scheduler_.cancel(); }

    void charge(Picoseconds duration) override {
        if (duration.count() > 0)
            scheduler_.sleepUntil(scheduler_.now() + duration, Scheduler::tieOf(scheduler_.current()));
    }

    void compute(double flops, FunctionRef<void()> work, FunctionRef<void()> meanwhile) override {
        constexpr double kMinSharedFlops = 2e4;  // a smaller pass or update takes as long as waking a thread
        // Beside a far larger task, it would gain less than that one loses by moving to another core's cache.
        constexpr double kMinFractionOfLargest = 1.0 / 32;
        largestFlops_ = std::max(largestFlops_, flops);
        if (flops < std::max(kMinSharedFlops, kMinFractionOfLargest * largestFlops_) || worldSize_ == 1 ||
            platform::usableCores() == 1)
            return Runtime::compute(flops, work, meanwhile);
        SharedTask task(work);
        meanwhile();
        task.finish();
    }

    void idle(Picoseconds duration) override { charge(duration); }

    bool enterStep(Rank rank, Step step) override {
        if (!control_) return true;
        if (!scheduler_.runsAhead()) scheduler_.runAhead();
        RunControl::Gate gate = RunControl::Gate::Closed;
        scheduler_.parkUntil(
            [&] { return (gate = control_->tryEnter(rank, step)) != RunControl::Gate::Closed; });
        return gate == RunControl::Gate::Open;
    }

    void withStoppedClock(FunctionRef<void()> work) override { work(); }

    void whileOthersWait(Rank rank, FunctionRef<void()> work) override {
        if (rank.value == 0) work();
    }

  private:
    std::deque<FiberLane> makeLanes() {
        std::deque<FiberLane> lanes;
        for (Rank rank{0}; rank.value < worldSize_; ++rank.value) lanes.emplace_back(scheduler_, rank);
        return lanes;
    }

    const int worldSize_;
    RunControl* const control_ = nullptr;
    std::optional<Scheduler> ownScheduler_;
    Scheduler& scheduler_;
    const std::unique_ptr<FlowRoutes> ownRoutes_;
    VirtualNetwork network_;
    std::deque<FiberLane> sideLanes_ = makeLanes();
    std::vector<FiberId> fibers_;
    std::function<void(Rank)> body_;
    std::function<void()> onEnd_;
    int returned_ = 0;
    double largestFlops_ = 0;
};

}  // namespace

std::unique_ptr<VirtualRuntime> makeVirtualRuntime(int worldSize, const ClusterSpec& cluster,
                                                   std::uint64_t seed, RunControl& control,
                                                   const LinkState* links, const VirtualStart& start) {
    return std::make_unique<FiberRuntime>(worldSize, cluster, seed, control, links, start);
}

std::unique_ptr<GuestRuntime> makeGuestRuntime(Scheduler& scheduler, int worldSize, FlowRoutes& routes) {
    return std::make_unique<FiberRuntime>(scheduler, worldSize, routes);
}

}  // namespace rondo
