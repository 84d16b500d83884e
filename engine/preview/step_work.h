#pragma once

#include <map>
#include <optional>
#include <span>
#include <utility>

#include "engine/estimate/predict.h"
#include "engine/results/step_parts.h"
#include "engine/results/step_trace.h"

namespace rondo {

/// What the ranks do in one predicted step. Where steps differ, it is their mean. The ranks of a federated
/// run are the clients of a typical round, its server and its aggregators.
struct StepWork {
    struct Worker {
        double samples = 0;
        double passSeconds = 0;     ///< the arithmetic of its forward and backward passes
        double otherSeconds = 0;    ///< its optimiser step, its compression and the fixed time of each pass
        double flopsPerSecond = 0;  ///< 0 if the settings give times instead

        double seconds() const { return passSeconds + otherSeconds; }
    };
    StepParts parts;
    std::map<int, Worker> workers = {};
    std::map<std::pair<int, int>, PairTraffic> connections = {};
    /// The messages that each wait for the previous one, along the chain with the most latency.
    double chainMessages = 0, chainLatency = 0;
};

/// `amounts` are as for predict(), which has made `prediction`. Empty for serving, if the prediction has no
/// times, and if the step cannot be simulated.
std::optional<StepWork> predictedWork(const ResolvedRun& run, const Prediction& prediction,
                                      std::span<const std::int64_t> amounts = {});

}  // namespace rondo
