#pragma once

#include <limits>
#include <optional>

#include "engine/model/resolved_run.h"
#include "engine/results/metrics.h"
#include "ui/kit/line_chart.h"
#include "ui/run/form/sweep_axis.h"

namespace rondo::ui {

/// The results for one value of a swept setting. Theory that does not apply is NaN.
struct SweepPoint {
    static constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();
    double value = 0;
    bool valid = false;
    MetricValues predicted = {}, measured = {};  ///< only a sweep that trains measures
    double computeSeconds = kUnknown, textbookBubble = kUnknown, modelState = kUnknown, capacity = kUnknown;
};

/// True if the setting changes what a run learns, which only training can tell.
bool sweepNeedsTraining(const RunSpec& spec, const std::string& path);
/// The run behind a point; empty if the point is invalid.
std::optional<ResolvedRun> sweptRun(const ResolvedRun& run, const std::string& path, double value);

/// Predicts `run` on the simulated cluster, without its faults and with this value. The point is invalid if
/// the value would need another model, batch or strategy. Thread: any.
SweepPoint predictSweepPoint(const ResolvedRun& run, const std::string& path, double value);

/// A chart for each metric that the valid points have, with theory beside it. The most telling one comes
/// first.
std::vector<ChartSpec> sweepCharts(const SweepAxis& axis, std::vector<SweepPoint> points);

}  // namespace rondo::ui
