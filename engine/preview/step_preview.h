#pragma once

#include <vector>

#include "engine/estimate/predict.h"
#include "engine/events/event.h"
#include "engine/model/resolved_run.h"
#include "engine/results/time_shares.h"

namespace rondo {

// What a run will do, quickly enough to follow a slider: without LibTorch, without reading data, and with
// bounded work. The settings must be valid. Faults are ignored. Thread: any. These functions share one
// cached result, so only the first call for the same settings costs anything.

/// RunStarted with previewPrediction(), then the spans and messages of the run's first step, made by the
/// algorithm's own code (estimate/dry_ranks.h). It shows a round of a federated run, one batch per replica
/// for serving, and a few steps where workers or stages don't wait for each other at the end of a step. For a
/// synchronous parameter server it shows a later step, from the replies to the next update.
///
/// It differs from the run in three ways. A data-parallel backward pass has one span per gradient bucket, not
/// two per layer. Rings of more than 32 ranks and steps with very many messages have no Message events.
/// Such a ring's transfers are estimates, combined into one span for each half of the all-reduce.
/// Shards whose sizes depend on the data are taken to be equal, which a Notice says.
///
/// Empty unless the times are modelled (otherwise only measuring tells them), if the data files are missing,
/// and if the step deadlocks or is too large to simulate in time.
std::vector<Event> previewStep(const ResolvedRun& run);

/// What will limit the run. Its text is empty if that can't be known beforehand. Above about 600 ranks it
/// is judged from the first step alone, and names a straggler but no single link.
SpeedVerdict previewVerdict(const ResolvedRun& run);
/// The same from a full prediction with its `delay`, which has no such limit and knows the shards' sizes.
SpeedVerdict previewVerdict(const ResolvedRun& run, const Prediction& prediction);

/// predict() with its `delay`. On all but small clusters the times are extrapolated from the first steps.
/// Throws like predict().
Prediction previewPrediction(const ResolvedRun& run);

/// Only the seconds of a step or round once the run is under way, which takes a fraction of the time of a
/// preview. It is not cached. Empty where previewStep() is, and for rounds whose shards depend on the data.
std::optional<double> previewStepSeconds(const ResolvedRun& run);

/// The predicted seconds of an average step, if the prediction has times.
std::optional<double> meanStepSeconds(const Prediction& prediction);

}  // namespace rondo
