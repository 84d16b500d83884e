#pragma once

#include <QColor>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ui/pages/course/player/stage_scene.h"
#include "ui/pages/course/views/chart/chart_axis.h"
#include "ui/pages/course/views/stage_paint.h"

namespace rondo::ui {

// Reads the options of a chart (engine/lessons/views/chart_kinds.cpp). The chart of an answer also has
// `metric`, and an `x_name` for each alternative.

std::vector<LessonView::Option> chartOptions(const LessonView& view, std::string_view key);
/// The value of "key LABEL:", or else that of "key:"; empty if there is neither.
std::string chartOption(const LessonView& view, std::string_view key, const std::string& label = {});
/// An axis without a range, from the options with these keys.
ChartAxis chartAxisOf(const LessonView& view, std::string_view quantityKey, std::string_view scaleKey,
                      const std::string& label = {});
/// The arguments of a note as one label.
std::string chartLabelOf(const LessonNote& note);

/// An expression that may follow from the run's settings alone, so that a missing run can have it too.
std::optional<double> chartSetting(const StageScene& scene, const std::string& expression,
                                   const StageRun& run);

/// The run's band from the options `low` and `high`; empty unless both are known and differ.
std::optional<MetricRange> chartBand(const StageScene& scene, const std::string& label, const StageRun& run);

/// A line at a fixed value: a `reference` or a `level`.
struct ChartLevel {
    QString text;  ///< its label and value
    double value = 0;
};
/// Each level takes its value from the first run that has one.
std::vector<ChartLevel> chartLevels(const StageScene& scene, std::string_view key, const ChartAxis& axis);

/// The colour and mark of the series `label`: what its `colour` option says, or else the `index`th colour.
StageLegendEntry chartSeriesLook(const LessonView& view, const std::string& label, std::size_t index,
                                 const Theme& theme);
/// The grey of a run that is shown only for comparison.
QColor chartGrey(const Theme& theme);
/// `colour`, moved towards the theme's text colour until it can be read on a panel.
QColor chartInk(const QColor& colour, const Theme& theme);

}  // namespace rondo::ui
