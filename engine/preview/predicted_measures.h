#pragma once

#include <optional>
#include <span>

#include "engine/model/resolved_run.h"
#include "engine/studies/answer.h"

namespace rondo {

/// What the preview predicts for a measure of the whole run; empty if only the run can tell. Thread: any.
std::optional<double> predictedMeasure(const ResolvedRun& run, Metric metric);

/// The outcome of a run, if the prediction of each of these measures is the simulation's own result: nothing
/// in the run is random, ends it early or disturbs it. It has only such measures.
std::optional<RunOutcome> exactOutcome(const ResolvedRun& run, std::span<const Metric> measures);

}  // namespace rondo
