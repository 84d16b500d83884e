#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "engine/results/time_shares.h"
#include "engine/results/verdict.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// A stretch of a run, in run seconds.
struct RunInterval {
    double begin = 0, end = 0;
    std::int64_t steps = 0;
    bool operator==(const RunInterval&) const = default;
};

/// The step at `cursor`, or else the latest few steps since a fault began or ended: fewer for more ranks, so
/// that measuring them stays cheap. A run without steps gets the time of its latest messages.
RunInterval intervalToMeasure(const RunStore& store, std::optional<double> cursor);
/// By rank. A transfer that overlaps with computation counts as compute, as in the report.
std::vector<TimeSplit> timeSplitIn(const RunStore& store, const RunInterval& interval);

/// The efficiency and the bubble of these steps, as their verdict would give them.
TimeShares sharesIn(const RunStore& store, const RunInterval& interval);

/// The run's report, or null if its totals include other work: a branch's parent, or a failed run's
/// unfinished step.
const Report* reportOfOwnSteps(const RunStore& store);

/// What the banner, the metrics and the timeline say about a run.
struct RunVerdict : SpeedVerdict {
    RunInterval interval;
    bool ofWholeRun = false;  ///< for a branch, of all its own steps
    /// From 1. Set if the run is over, but its verdict and these figures describe only some of its steps.
    std::optional<std::pair<std::int64_t, std::int64_t>> period;
    bool stale = false;                 ///< a run on real machines has stood still since `interval`
    std::optional<int> step;            ///< at the cursor
    std::optional<double> stepSeconds;  ///< the mean, without evaluations
    std::optional<double> compressionRatio, epsilon;
};
/// Of intervalToMeasure(), or of the whole run if it is over and there is no cursor.
RunVerdict verdictAt(const RunStore& store, std::optional<double> cursor);

/// The evidence in the run's report, or else in its events so far. It refers to the store.
VerdictEvidence evidenceIn(const RunStore& store, const RunVerdict& measured);

bool hasDiverged(const RunStore& store);

/// The workers whose loss has ended the run, in ascending order; empty if it has not failed for that reason.
std::vector<std::int64_t> fatallyKilledWorkers(const RunStore& store);

}  // namespace rondo::ui
