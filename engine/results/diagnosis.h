#pragma once

#include <optional>
#include <span>

#include "engine/estimate/predict.h"
#include "engine/results/time_shares.h"

namespace rondo {

// The diagnosis behind the report and the window's Why tab: the cause that costs the most time, if it reaches
// its threshold (longest_delay.h). The causes in a simulated or measured cluster come from
// `prediction.delay`. With a ResolvedRun, faults are replayed in dry runs. The measured times decide the
// rest, such as shared cores.

Bottleneck diagnose(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured);
/// `split` is by rank, and may be empty. The text states the `shares` that are set and, if one worker holds
/// up the others, how long they wait.
Bottleneck diagnose(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured,
                    std::span<const TimeSplit> split, const TimeShares& shares);
/// `endsAsPlanned`: the interval lasts until every worker has made its planned steps.
Bottleneck diagnose(const ResolvedRun& run, const Prediction& prediction, const MeasuredInterval& measured,
                    std::span<const TimeSplit> split, const TimeShares& shares, bool endsAsPlanned = false);
Bottleneck diagnose(const Report& report, const Prediction& prediction);
Bottleneck diagnose(const ResolvedRun& run, const Prediction& prediction, const Report& report);

/// False if it was stopped, or may have met a condition before its last step.
bool endedAsPlanned(const Report& report);

/// The number of cores that all ranks share; empty if they are simulated or on several machines.
std::optional<std::int64_t> sharedCores(const RunSpec& spec);

}  // namespace rondo
