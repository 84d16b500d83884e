#pragma once

#include "ui/run/store/run_verdict.h"
#include "ui/views/topology/diagram_scene.h"

namespace rondo::ui {

/// Fills in the bottleneck, the time split and the link load of the scene's run.
void showVerdict(DiagramScene& scene, const RunVerdict& verdict);
/// Thread: any.
LinkLoad predictedLoad(const RunStore& step);
/// Like showVerdict(). `step` holds the events of previewStep(), and must outlive its use in the scene.
void showPredictedStep(DiagramScene& scene, const RunStore& step, const SpeedVerdict& verdict, LinkLoad load);

}  // namespace rondo::ui
