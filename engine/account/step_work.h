#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "engine/account/step_pieces.h"
#include "engine/estimate/predict.h"

namespace rondo {

/// What the ranks do in one predicted step, and what the step's time goes to. Where steps differ, it is their
/// mean. The workers and connections of a federated run are those of a typical round.
struct StepWork {
    struct Worker {
        double samples = 0;
        double passSeconds = 0;     ///< the arithmetic of its forward and backward passes
        double otherSeconds = 0;    ///< its optimiser step, its compression and the fixed time of each pass
        double flopsPerSecond = 0;  ///< 0 if the settings give times instead

        double seconds() const { return passSeconds + otherSeconds; }
    };
    double step = 0;
    std::map<int, Worker> workers = {};
    std::map<RankPair, PairTraffic> connections = {};
    std::vector<StepPiece> pieces = {};  ///< they add up to `step`; the largest first
    StepAccount account = {};            ///< an entry for each piece
};

/// `amounts` are as for predict(), which has made `prediction`. Empty for serving, if the prediction has no
/// times, and if the step cannot be simulated.
std::optional<StepWork> predictedWork(const ResolvedRun& run, const Prediction& prediction,
                                      std::span<const std::int64_t> amounts = {});
/// The same for a step whose `seconds` are known.
std::optional<StepWork> workOfStepWith(double seconds, const ResolvedRun& run,
                                       std::span<const std::int64_t> amounts);

}  // namespace rondo
