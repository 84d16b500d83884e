#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/results/report.h"

namespace rondo {

/// What was measured in a whole run, or in one of its steps.
struct MeasuredInterval {
    double begin = 0, seconds = 0;  ///< in run time
    std::int64_t steps = 0;
    std::vector<double> computing;      ///< seconds in phases that computesIn(), by rank
    std::vector<FaultHappened> faults;  ///< of the whole run
    /// After workers have left or joined: what faults and the diagnosis call each entry of `computing`. The
    /// first workers and the servers have their first ranks, and workers that joined follow them.
    std::vector<std::int32_t> places = {};
    std::optional<double> coreWait = {};  ///< the fraction of `seconds` that was lost to the CPU, if measured
    bool isPredictedAgain = false;        ///< the prediction is for the workers in `places`
};

/// True for the phases in which a rank works on a step instead of waiting.
bool computesIn(Phase phase);

/// How the workers spent an interval, as fractions of it. resources/manual/predictions-and-verdicts.md
/// defines both figures, and every view takes them from here.
struct TimeShares {
    std::optional<double> compute;  ///< empty for federated and serving runs, and if nothing was measured
    std::optional<double> bubble;   ///< only for pipelines
};
/// `split` is by rank. Without it, the bubble of a pipeline with tensor or data parallelism is unknown.
TimeShares timeSharesOf(const RunSpec& spec, const MeasuredInterval& measured,
                        std::span<const TimeSplit> split);
TimeShares timeSharesOf(const Report& report);
/// The bubble of one pipeline stage, as a fraction of its time.
double idleFractionOf(const RunSpec& spec, const TimeSplit& stage);

/// The whole run as one interval.
MeasuredInterval intervalOf(const Report& report);

/// A diagnosis with the figures that it rests on.
struct SpeedVerdict {
    Bottleneck bottleneck;
    TimeShares shares;
    std::vector<TimeSplit> timeSplit;  ///< by rank; empty if it is unknown
};

}  // namespace rondo
