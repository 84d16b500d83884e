#pragma once

#include <cstdint>
#include <vector>

#include "engine/base/clock.h"

namespace rondo {

/// When the steps of a run were seen to end, by the host's clock. It keeps ten marks a second, and fewer of a
/// very long run.
class StepLog {
  public:
    void add(std::int64_t stepsDone, Nanoseconds at);
    /// Of the first mark with at least this many steps, or else of the last one. There must be one.
    Nanoseconds timeOf(std::int64_t stepsDone) const;
    /// The number, from 1, of the step that was running at that time.
    std::int64_t stepAt(Nanoseconds at) const;

  private:
    struct Mark {
        std::int64_t stepsDone = 0;
        Nanoseconds at{0};
    };
    std::vector<Mark> marks_;
};

}  // namespace rondo
