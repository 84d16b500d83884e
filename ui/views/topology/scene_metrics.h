#pragma once

#include "ui/views/topology/diagram_scene.h"
#include "ui/views/topology/interval_metrics.h"

// Both functions set a scene's bottleneck, link load and time split.

namespace rondo::ui {

/// Fills in the bottleneck, the time split and the link load of the scene's run.
void showVerdict(DiagramScene& scene, const RunVerdict& verdict);
/// `step` holds the events of previewStep(), and must outlive its use in the scene.
void showPredictedStep(DiagramScene& scene, const RunStore& step, const SpeedVerdict& verdict);

}  // namespace rondo::ui
