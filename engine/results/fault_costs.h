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

}  // namespace rondo
