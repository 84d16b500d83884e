#pragma once

#include "engine/account/critical_path.h"
#include "engine/account/step_work.h"

namespace rondo {

/// Some steps or rounds of a run that is under way.
struct TracedSteps {
    PathTrace path;
    double count = 1;  ///< of the steps between the path's begin and end
    std::map<int, StepWork::Worker> workers = {};
    std::map<RankPair, PairTraffic> connections = {};
};

/// Both are empty if the run cannot be simulated. `seconds` is the predicted time of a step or round.
std::optional<TracedSteps> traceSteadySteps(const ResolvedRun& run, std::span<const std::int64_t> amounts,
                                            double seconds);
std::optional<TracedSteps> traceFirstRounds(const ResolvedRun& run, std::span<const std::int64_t> amounts,
                                            double seconds);

}  // namespace rondo
