#pragma once

#include <span>

#include "engine/estimate/predict.h"
#include "engine/results/time_shares.h"

namespace rondo {

/// diagnose() for a run that answers requests. `figures` and `traffic` may be empty.
Bottleneck diagnoseServing(const RunSpec& spec, const Prediction& prediction,
                           const MeasuredInterval& measured, const ServingFigures& figures,
                           std::span<const LinkReport> traffic);

}  // namespace rondo
