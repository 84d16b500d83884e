#pragma once

#include <QPainter>

#include "ui/views/timeline/timeline_scene.h"

// What the timeline of a profiler trace has beyond that of a run.
namespace rondo::ui {

/// True if the lane has too many visible spans for boxes. In a trace, all ranks follow the busiest one.
bool isDrawnInColumns(const TimelineScene& scene, const SpanLane& lane);

/// True if the trace records when its GPUs wait for their CPUs, as it does if the verdict blames a CPU.
bool hasCpuLanes(const RunStore& store);
/// What the names of the lanes add to the gutter.
int cpuLaneNamesWidth(const TimelineScene& scene);
/// Draws the times at which the GPU waits for the CPU along the top of a compute row, and returns the rest of
/// it.
LaneRow paintCpuLane(QPainter& painter, const TimelineScene& scene, LaneRow row);

}  // namespace rondo::ui
