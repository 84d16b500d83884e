#pragma once

#include <optional>
#include <span>
#include <string>

#include "engine/results/report.h"

namespace rondo {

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

/// Ends a sentence that has stated two shares of the time, so that its percentages add up to 100: ", and
/// other overheads add up to 53%". Empty if the two leave less than one percent.
std::string remainderClause(double first, double second);

/// The whole run as one interval.
MeasuredInterval intervalOf(const Report& report);

/// diagnose() of bottleneck.h for an interval whose time split is known, by rank. The text states the
/// `shares` that are set and, if one worker holds up the others, how long they wait.
Bottleneck diagnose(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured,
                    std::span<const TimeSplit> split, const TimeShares& shares);

/// A diagnosis with the figures that it rests on.
struct SpeedVerdict {
    Bottleneck bottleneck;
    TimeShares shares;
    std::vector<TimeSplit> timeSplit;  ///< by rank; empty if it is unknown
};

}  // namespace rondo
