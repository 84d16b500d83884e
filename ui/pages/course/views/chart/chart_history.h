#pragma once

#include <QPointF>
#include <string>
#include <vector>

#include "ui/pages/course/player/stage_scene.h"
#include "ui/views/curves/run_curves.h"

namespace rondo::ui {

/// One column of a run's evaluations against another, named as in the report's `history`. A measured run is
/// read from its report, as the lesson's text is, and a running one from its events. A missing run has no
/// points. A value that is not finite is NaN. The Lab's other plots and its epochs come from the events too.
std::vector<QPointF> chartHistoryOf(const StageScene& scene, const StageRun& run, const std::string& x,
                                    const std::string& y);

/// The axis of the Lab's curves for a value of a view's `x:`, and the reverse.
Along alongOfKey(std::string_view x);
std::string keyOfAlong(Along along, const RunSpec& spec);

}  // namespace rondo::ui
