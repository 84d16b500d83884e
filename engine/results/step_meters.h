#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/pipeline/play_schedule.h"

namespace rondo {

/// Is told each stage's time in each step. Thread: any.
class StageObserver {
  public:
    virtual ~StageObserver() = default;
    /// The time of a stage from its first start to its last end in that step, and the part of it that it
    /// computed.
    virtual void add(std::int64_t step, const StageShare& stage) = 0;
};

/// Computes the bubble of each step from the times of all stages, as for a simulated schedule. Thread: any.
/// Memory: steps in progress.
class BubbleMeter final : public StageObserver {
  public:
    /// The sum of all steps' bubbles.
    struct Sum {
        double fractions = 0;
        std::int64_t steps = 0;
    };
    /// `before`: the sum of earlier ranks, which these continue.
    BubbleMeter(int ranks, const Sum& before) : ranks_(ranks), sum_(before) {}
    explicit BubbleMeter(int ranks) : BubbleMeter(ranks, Sum{}) {}
    void add(std::int64_t step, const StageShare& stage) override;
    /// Starts again from an earlier sum, with new ranks; everything measured since is dropped.
    void goOn(const Sum& before);
    /// The mean over steps for which all ranks have reported; empty without any.
    std::optional<double> fraction() const;
    /// The sum over these steps.
    Sum sum() const;

  private:
    const int ranks_;
    mutable std::mutex mutex_;
    std::map<std::int64_t, std::vector<StageShare>> open_;
    Sum sum_;
};

/// Adds up the time that steps lose to the CPU. Workers wait for a core at the same time, so a step loses
/// as much as the worker that waits longest. Thread: any. Memory: the latest 1,024 steps.
class CoreWaitMeter {
  public:
    void add(std::int64_t step, double seconds);
    std::optional<double> total() const;  ///< empty if no worker has measured any step

  private:
    mutable std::mutex mutex_;
    std::map<std::int64_t, double> longest_;  ///< by step
    std::optional<double> total_;
};

/// The mean of all workers' weights, and their distance from it.
struct Consensus {
    std::vector<float> mean;
    double distance = 0;  ///< root of the mean square distance of a worker's weights from the mean
};

/// Compares the weights of all workers after a step without storing each: only sums, in double, which
/// resolves distances down to 10⁻⁷ of the weights' length. Thread: any. Memory: 8 bytes a parameter for each
/// incomplete step.
class ConsensusMeter {
  public:
    explicit ConsensusMeter(int workers) : workers_(workers) {}
    /// Adds one worker's weights after that step. The last worker gets the result.
    std::optional<Consensus> add(std::int64_t step, std::span<const float> weights);

  private:
    struct Sums {
        std::vector<double> weights;
        double squares = 0;
        int workers = 0;
    };
    const int workers_;
    std::mutex mutex_;
    std::map<std::int64_t, Sums> open_;  ///< by step
};

}  // namespace rondo
