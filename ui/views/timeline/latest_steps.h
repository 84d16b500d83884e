#pragma once

#include <optional>

#include "ui/run/store/run_store.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

/// The window of a timeline that follows a run: a few whole steps, or one step of a pipeline, so that the
/// schedule can be recognised. They end with the step at `playhead`, or else with the latest one. A serving
/// run has no steps, and shows its latest batches.
TimeWindow latestSteps(const RunStore& store, std::optional<double> playhead);

/// The steps around the start of the first fault of `rank` or its links; empty if there is none, or if these
/// steps are forgotten.
std::optional<TimeWindow> stepsAtFirstFault(const RunStore& store, int rank);

/// For a pipeline without flushes, its last step before it drains, on the first stage. Empty for other runs,
/// and for one that is too short to fill the pipeline.
std::optional<TimeWindow> steadyStep(const RunStore& store);

}  // namespace rondo::ui
