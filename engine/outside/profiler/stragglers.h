#pragma once

#include "engine/outside/profiler/time_use.h"

namespace rondo::profiler {

/// By rank and step, the seconds by which its own work exceeds the median rank's, shared among the uses in
/// which it is slow.
using Excess = std::vector<std::vector<ByUse>>;
Excess excessOf(const TracedJob& job, const std::vector<TimeUse>& uses, Track TimeUse::*track);

/// How fast a rank's device would work if it kept up with the median rank. Ranks wait for each other at every
/// blocking collective, so a rank that is slow before one of them cannot make up for it after it.
class MedianPace {
  public:
    MedianPace(const TracedJob& job, const std::vector<TimeUse>& uses);
    /// The fraction of the segment's time that would remain.
    double of(std::size_t rank, const Segment& segment) const;

  private:
    /// The work between two such collectives.
    struct Section {
        Time begin = 0;
        ByUse seconds{}, excess{};
    };
    std::vector<std::vector<Section>> sections_;  ///< by rank, ascending
};

/// The seconds by which these ranks exceed the median rank in each use, summed over these steps.
ByUse extraSecondsOf(const std::vector<TimeUse>& uses, const std::vector<std::size_t>& ranks,
                     const std::vector<std::size_t>& steps);

/// Ranks that are slow in nearly all of some steps. Both are indices.
struct Suspects {
    std::vector<std::size_t> ranks, steps;
    std::size_t slowest = 0;
};
/// Those that are slow throughout, and those that are slow in the costliest steps. Ranks that take turns are
/// neither.
std::vector<Suspects> suspectsIn(const Excess& excess);

/// The steps that have at least a quarter of the largest of these times.
std::vector<std::size_t> costliestSteps(const std::vector<double>& secondsByStep);

}  // namespace rondo::profiler
