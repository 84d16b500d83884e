#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "engine/algorithms/pipeline/schedule.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The schedule with a stage's operation at index `from` moved to index `to`. An overlapped pair that it
/// leaves or enters becomes two plain passes. The result may deadlock; see findDeadlock().
PipelineSchedule withMovedPass(PipelineSchedule schedule, int stage, std::size_t from, std::size_t to);

/// True if any backward pass computes its weight gradients separately.
bool hasSplitBackward(const PipelineSchedule& schedule);
/// Splits every whole backward pass into B followed by W, or joins each W to its B. Neither can deadlock.
PipelineSchedule withSplitBackward(PipelineSchedule schedule, bool split);

/// The published schedule with flushes that has exactly this order and placement, if there is one.
std::optional<ScheduleChoice> namedScheduleOf(const PipelineSchedule& schedule);

/// The value of `algorithm.order`, on one line.
std::string orderText(const PipelineSchedule& schedule);

// Both of these need a pipeline's settings. Manual split points give way to a partition by time if the
// number of parts changes. The result may be invalid, for example if the model has too few layers.

/// The settings with this manual order and its numbers of stages and micro-batches. The batch size is rounded
/// up to a multiple of the micro-batches.
RunSpec withOrder(const RunSpec& spec, const PipelineSchedule& schedule);
/// The settings with a published schedule.
RunSpec withSchedule(const RunSpec& spec, ScheduleChoice choice);

}  // namespace rondo
