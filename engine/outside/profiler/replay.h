#pragma once

#include "engine/outside/profiler/dependencies.h"
#include "engine/outside/profiler/stragglers.h"
#include "engine/outside/profiler/what_if.h"

namespace rondo::profiler {

/// A job that can be replayed with changes: its measured durations are laid along their dependencies.
class JobModel {
  public:
    /// The job must outlive it.
    explicit JobModel(const TracedJob& traced);

    double stepSecondsWith(const WhatIf& change) const;
    /// The fraction of the step time that the change saves.
    double gainOf(const WhatIf& change) const;

    const TracedJob& job;
    const std::vector<Interval> steps;
    const std::vector<TimeUse> uses;
    const Excess deviceExcess, hostExcess;
    const MedianPace devicePace;
    const std::vector<Dependency> dependencies;

  private:
    mutable std::vector<std::pair<WhatIf, double>> known_;
};

/// Gives the job the times of a replay, and returns its step time.
double applyWhatIf(TracedJob& job, const WhatIf& change);

}  // namespace rondo::profiler
