#pragma once

#include <optional>
#include <span>

#include "engine/estimate/predict.h"
#include "engine/results/fault_costs.h"

namespace rondo {

/// diagnose() for at least one step of a training run. `replayed` is empty if no dry run could cost the
/// faults.
Bottleneck diagnoseTraining(const RunSpec& spec, const Prediction& prediction,
                            const MeasuredInterval& measured, std::span<const TimeSplit> split,
                            const TimeShares& shares, std::optional<FaultCosts> replayed);

}  // namespace rondo
