#pragma once

#include "engine/outside/profiler/time_use.h"

namespace rondo::profiler {

/// By rank and step, the seconds by which its own work exceeds the median rank's, shared among the uses in
/// which it is slow.
using Excess = std::vector<std::vector<ByUse>>;
Excess excessOf(const TracedJob& job, const std::vector<TimeUse>& uses, Track TimeUse::*track);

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
