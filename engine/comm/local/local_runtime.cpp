#include "engine/comm/local/local_runtime.h"

#include <atomic>
#include <chrono>
#include <exception>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>

#include "engine/base/clock.h"
#include "engine/base/platform/cores.h"
#include "engine/base/pulse.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/local/local_network.h"
#include "engine/comm/rank_threads.h"
#include "engine/comm/sub_communicator.h"

namespace rondo {

namespace {

/// Time since it was made, without the time during which all ranks were paused.
class PausableClock {
  public:
    PausableClock() = default;
    /// A clock that stands at `from` until thaw().
    explicit PausableClock(Nanoseconds from) : frozenAt_(from.count()) {}
    Nanoseconds now() const {
        const Nanoseconds::rep frozen = frozenAt_.load(std::memory_order_acquire);
        return frozen >= 0 ? Nanoseconds(frozen) : running();
    }
    void subtract(Nanoseconds duration) { pausedFor_.fetch_add(duration.count(), std::memory_order_acq_rel); }
    /// Stops the clock until thaw(). One thread at a time.
    void freeze() {
        if (frozenAt_.load(std::memory_order_acquire) < 0)
            frozenAt_.store(running().count(), std::memory_order_release);
    }
    void thaw() {
        subtract(running() - Nanoseconds(frozenAt_.load(std::memory_order_acquire)));
        frozenAt_.store(-1, std::memory_order_release);
    }

  private:
    Nanoseconds running() const {
        const auto elapsed = std::chrono::steady_clock::now() - start_;
        return std::chrono::duration_cast<Nanoseconds>(elapsed) -
               Nanoseconds(pausedFor_.load(std::memory_order_acquire));
    }
    std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
    std::atomic<Nanoseconds::rep> pausedFor_ = 0, frozenAt_ = -1;
};

/// Runs each rank on a thread of its own.
class LocalRuntime final : public Runtime {
  public:
    LocalRuntime(int worldSize, RunControl& control, SideLanePolicy policy, int workers,
                 std::optional<Picoseconds> goesOnAt, const ModelledClock* modelled)
        : worldSize_(worldSize),
          workers_(workers),
          control_(control),
          overlaps_(policy == SideLanePolicy::Thread ||
                    (policy == SideLanePolicy::Auto && 2 * worldSize <= platform::usableCores())),
          modelled_(modelled),
          clock_(goesOnAt ? PausableClock(nanosecondsOf(*goesOnAt)) : PausableClock()),
          network_(worldSize, worldSize * (overlaps_ ? 2 : 1) <= platform::usableCores(),
                   [this] { return clock_.now(); }) {
        for (int rank = 0; rank < worldSize; ++rank) {
            if (!overlaps_) {
                sideLanes_.push_back(std::make_unique<InlineLane>());
                continue;
            }
            auto lane = std::make_unique<ThreadLane>();
            threadLanes_.push_back(lane.get());
            sideLanes_.push_back(std::move(lane));
        }
    }
    ~LocalRuntime() override {
        network_.cancel();  // a communication lane may still wait for a peer
        sideLanes_.clear();
    }

    int worldSize() const override { return worldSize_; }
    bool virtualTime() const override { return false; }
    Communicator& communicator(Rank rank, Lane lane) override { return network_.communicator(rank, lane); }
    const TrafficMeter& meter(Rank rank, Lane lane) const override { return network_.meter(rank, lane); }
    void observe(Rank rank, Lane lane, DeliveryObserver* observer) override {
        network_.observe(rank, lane, observer);
    }
    SideLane& sideLane(Rank rank) override { return *sideLanes_[rank.index()]; }
    bool sideLaneOverlaps() const override { return overlaps_; }
    Picoseconds now() const override { return modelled_ ? modelled_->now() : clock_.now(); }
    void charge(Picoseconds) override {}
    void idle(Picoseconds duration) override {
        const auto waiting = Pulse::waiting();
        const auto due = std::chrono::steady_clock::now() + nanosecondsOf(duration);
        for (;;) {
            const std::uint64_t seen = control_.commands();
            if (cancelled_) throw CommError(CommError::Kind::Cancelled, "the run was cancelled");
            if (control_.stopToken().stop_requested() || !control_.waitForCommandUntil(seen, due)) return;
        }
    }

    void run(std::function<void(Rank)> body) override {
        std::vector<std::thread> threads;
        for (int rank = 0; rank < worldSize_ && !cancelled_; ++rank) try {
                threads.emplace_back([&, rank] {
                    try {
                        body(Rank{rank});
                        leave(Rank{rank});
                    } catch (...) {
                        fail(std::current_exception());
                    }
                });
            } catch (const std::system_error& error) {
                fail(std::make_exception_ptr(
                    std::runtime_error("cannot start a thread for rank " + std::to_string(rank) + " of " +
                                       std::to_string(worldSize_) + " (" + error.what() +
                                       "); use fewer workers, or set run_on to simulated")));
            }
        for (auto& thread : threads) thread.join();
        for (ThreadLane* lane : threadLanes_) lane->abandon();
        if (failure_) std::rethrow_exception(failure_);
    }

    void cancel() override {
        cancelled_ = true;
        network_.cancel();
        control_.wakeAll();
    }

    bool enterStep(Rank rank, Step step) override {
        for (;;) {
            const std::uint64_t seen = control_.commands();
            if (cancelled_) throw CommError(CommError::Kind::Cancelled, "the run was cancelled");
            switch (control_.tryEnter(rank, step)) {
                case RunControl::Gate::Open:
                    return true;
                case RunControl::Gate::End:
                    return false;
                case RunControl::Gate::Closed:
                    waitWhilePaused(seen);
                    break;
            }
        }
    }

    void withStoppedClock(FunctionRef<void()> work) override {
        struct Frozen {
            PausableClock& clock;
            explicit Frozen(PausableClock& c) : clock(c) { clock.freeze(); }
            ~Frozen() { clock.thaw(); }
        } const frozen(clock_);
        work();
    }

    void whileOthersWait(Rank rank, FunctionRef<void()> work) override {
        auto workers = SubCommunicator::range(communicator(rank, Lane::Compute), 0, workers_, 1);
        barrier(workers);
        if (rank.value == 0) withStoppedClock(work);
        barrier(workers);
    }

  private:
    void waitWhilePaused(std::uint64_t seen) {
        {
            const std::lock_guard lock(pauseMutex_);
            if (++paused_ == workers_ - left_) allPausedAt_ = clock_.now();
        }
        control_.waitForCommand(seen);
        const std::lock_guard lock(pauseMutex_);
        // The first rank to continue subtracts the time in which all were paused.
        if (allPausedAt_) clock_.subtract(clock_.now() - *std::exchange(allPausedAt_, std::nullopt));
        --paused_;
    }

    void leave(Rank rank) {
        network_.leave(rank);
        const std::lock_guard lock(pauseMutex_);
        if (rank.value >= workers_) return;
        // If this was the last rank that was not paused, now all are.
        if (++left_ + paused_ == workers_ && paused_ > 0) allPausedAt_ = clock_.now();
    }

    void fail(std::exception_ptr failure) {
        {
            const std::lock_guard lock(failureMutex_);
            if (!failure_) failure_ = failure;
        }
        cancel();
    }

    const int worldSize_, workers_;
    RunControl& control_;
    const bool overlaps_;
    const ModelledClock* const modelled_;  ///< null: real time
    PausableClock clock_;
    LocalNetwork network_;
    std::vector<std::unique_ptr<SideLane>> sideLanes_;
    std::vector<ThreadLane*> threadLanes_;  // the lanes of sideLanes_ that have a thread
    std::atomic<bool> cancelled_ = false;
    std::mutex failureMutex_, pauseMutex_;
    std::exception_ptr failure_;
    int paused_ = 0, left_ = 0;
    std::optional<Nanoseconds> allPausedAt_;
};

}  // namespace

std::unique_ptr<Runtime> makeLocalRuntime(int worldSize, RunControl& control, SideLanePolicy policy,
                                          int workers, std::optional<Picoseconds> goesOnAt,
                                          const ModelledClock* modelled) {
    return std::make_unique<LocalRuntime>(worldSize, control, policy, workers > 0 ? workers : worldSize,
                                          goesOnAt, modelled);
}

}  // namespace rondo
