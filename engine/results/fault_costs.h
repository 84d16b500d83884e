#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/model/resolved_run.h"
#include "engine/results/time_shares.h"

namespace rondo {

/// What the faults of an interval have cost, as fractions of its time.
struct FaultCosts {
    std::vector<FaultHappened> named;  ///< one of each worker or link that the cause consists of
    double ofNamed = 0, ofAll = 0;
};

/// Repeats the interval as a dry run without some of its faults. The faults of one kind at one worker or link
/// count as one, and those that hide each other are named together. Empty if no dry run can answer.
/// `endsAsPlanned`: the interval lasts until every worker has made its planned steps.
std::optional<FaultCosts> replayFaults(const ResolvedRun& run, const MeasuredInterval& measured,
                                       bool endsAsPlanned);

/// False if it was stopped, or may have met a condition before its last step.
bool endedAsPlanned(const Report& report);

// diagnose() of bottleneck.h and time_shares.h for a run whose model is known, so that its faults can be
// replayed.
Bottleneck diagnose(const ResolvedRun& run, const Prediction& prediction, const MeasuredInterval& measured,
                    std::span<const TimeSplit> split, const TimeShares& shares, bool endsAsPlanned = false);
Bottleneck diagnose(const ResolvedRun& run, const Prediction& prediction, const Report& report);

}  // namespace rondo
