#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "engine/base/clock.h"

namespace rondo {

/// The moment at which a step was seen to end.
struct StepMark {
    /// A worker's compute time in its world, as of the run time `until`. It may be a step behind the mark.
    struct Computed {
        double seconds = 0, until = 0;
    };
    std::int64_t stepsDone = 0;
    double runSeconds = 0;
    Nanoseconds at{0};  ///< by the host's clock
    std::vector<Computed> computed = {};
};

/// Steps of one world.
struct StepPeriod {
    StepMark begin, end;
    std::optional<Nanoseconds> steadyUntil =
        {};  ///< set if other speeds follow, which may begin in its last step

    std::int64_t steps() const { return end.stepsDone - begin.stepsDone; }
    double seconds() const { return end.runSeconds - begin.runSeconds; }
    double stepSeconds() const { return steps() > 0 ? seconds() / static_cast<double>(steps()) : 0; }
    /// Each worker's compute time in it.
    std::vector<double> computing() const;
};

/// Finds where the step time of a world changes for good. It compares blocks of steps with the median of the
/// period so far, and cuts once three blocks in a row, and a second, are 1.5× slower or faster. Jitter and
/// single slow steps therefore start no period.
class PeriodCutter {
  public:
    /// A block has whole rounds of `stepsPerRound` steps.
    PeriodCutter(StepMark first, std::int64_t stepsPerRound);

    bool completesBlock(std::int64_t stepsDone, double runSeconds) const;
    /// Returns the period that this block shows to have ended. In the last block of a world, two in a row
    /// suffice, and so do four much faster steps.
    std::optional<StepPeriod> add(StepMark mark, bool isLast = false);
    /// Adds a block that starts no period.
    void extend(StepMark mark);

    /// Up to the latest block.
    StepPeriod current() const { return {begin_, latest_}; }
    /// 0 before the first block.
    double typicalStepSeconds() const;

  private:
    void remember(double stepSeconds);

    StepMark begin_, latest_;
    std::int64_t stepsPerRound_;
    std::deque<double> recent_;  ///< the step times of the period's latest blocks
    // The latest blocks, if they all differ from the period in the same direction.
    std::vector<double> deviating_;
    StepPeriod beforeThem_;
    Nanoseconds previousAt_{0};  ///< when the latest block began
};

}  // namespace rondo
