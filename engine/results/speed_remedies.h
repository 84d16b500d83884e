#pragma once

#include <optional>
#include <stop_token>
#include <vector>

#include "engine/model/resolved_run.h"
#include "engine/results/run_remedy.h"

namespace rondo {

/// The changes that are predicted to raise the throughput by at least 5% and still fit in memory, best first.
/// With a `cause`, only those that relieve it. Empty unless the run trains in simulated time without faults,
/// which predictions ignore. The settings must be valid. Cost: about ten predictions. Thread: any.
std::vector<RunRemedy> speedRemedies(const ResolvedRun& run, const std::optional<MinorDelay>& cause = {},
                                     const std::stop_token& stop = {});

/// The factor by which `changed` raises the throughput of `run`; empty if it cannot be predicted.
std::optional<double> predictedSpeedup(const ResolvedRun& run, const RunSpec& changed);

}  // namespace rondo
