#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/model/running_statistics.h"

namespace rondo {

/// The state of a parameter server that applies the workers' gradients step by step ("clocks"): which
/// gradients have arrived, and which workers wait for an answer. Contains no communication, so that its rules
/// can be tested without a network.
///
/// Memory: every gradient until its update is made, at most workers · (staleness + 1) of them.
class ServerClock {
  public:
    /// An update needs `needed` of the `workers` gradients of a step. A worker may be `staleness` steps ahead
    /// of the applied ones. `elements`: of a gradient, whose slots for `statistics` are not summed.
    ServerClock(int workers, int needed, std::int64_t staleness, std::size_t elements,
                RunningStatistics statistics = {});
    /// Continues a run: all steps before `first` are applied. `answered`: the version of the parameters that
    /// each worker has.
    void goOn(std::int64_t first, const std::vector<std::int64_t>& answered);

    /// Adds the worker's next gradient, which belongs to step clockOf(worker). False: that step is applied
    /// already, so the gradient is dropped.
    bool push(Rank worker, std::span<const float> gradient);
    /// The sum of the oldest step's gradients, in rank order, if enough have arrived. That step then counts
    /// as applied. `apart`: the gradients themselves instead, in the order of `staleness`.
    struct Update {
        std::vector<float> gradient;
        std::vector<std::vector<float>> apart;
        std::vector<std::pair<Rank, std::int64_t>> staleness;  ///< per gradient, in updates
        int gradients = 0;
        std::vector<float> statistics;  ///< what the lowest of these ranks has sent
    };
    std::optional<Update> takeUpdate(bool apart = false);
    /// Workers that may continue now, in rank order; each is returned once for each push. They get parameters
    /// of version().
    std::vector<Rank> takeAnswers();
    std::int64_t version() const {
        return version_;
    }  ///< number of updates applied, which is also the step of the next one
    /// The step with which the worker continues.
    std::int64_t clockOf(Rank worker) const { return members_[worker.index()].clock; }
    /// Calls `visit` with the step and the values of each of the worker's gradients that waits for its
    /// update.
    void forEachPending(Rank worker, FunctionRef<void(std::int64_t, std::span<const float>)> visit) const;
    /// That worker will push no more gradients.
    void leave(Rank worker) { members_[worker.index()].gone = true; }
    /// A worker that has left although an update that others wait for can't be made without it.
    std::optional<Rank> missed() const;

  private:
    struct Member {
        std::int64_t clock = 0;     ///< step of its next gradient
        std::int64_t answered = 0;  ///< version of the parameters it has
        bool waits = false, gone = false;
    };
    struct Collecting {
        struct Gradient {
            std::vector<float> values;
            std::int64_t version = 0;  ///< of the parameters it was computed with
        };
        std::vector<std::optional<Gradient>> gradients;  ///< by rank
        int there = 0;
    };
    std::vector<Member> members_;
    std::deque<Collecting> clocks_;  ///< from version_ on
    const int needed_;
    const std::int64_t staleness_;
    const std::size_t elements_;
    const RunningStatistics statistics_;
    std::int64_t version_ = 0;
};

/// The largest number of steps by which the fastest worker has been ahead of the slowest; all start at
/// `first`. Advancing costs O(1) on average, however many workers there are.
class ClockSpread {
  public:
    explicit ClockSpread(int workers, std::int64_t first = 0)
        : clocks_(static_cast<std::size_t>(workers), first), workersAt_{workers}, slowest_(first) {}
    void advance(Rank worker, std::int64_t clock);
    /// Call after all workers that advance at the same time have advanced.
    void measure();
    std::int64_t most() const { return most_; }

  private:
    std::vector<std::int64_t> clocks_;
    std::vector<int> workersAt_;  ///< number of workers by step, from slowest_ to the fastest
    std::int64_t slowest_, most_ = 0;
};

}  // namespace rondo
