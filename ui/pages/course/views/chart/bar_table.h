#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ui/pages/course/views/chart/chart_options.h"

namespace rondo::ui {

/// The numbers of a `bars` view, without their places on the screen.
struct BarTable {
    /// One `value` line, with an entry for each run of the scene.
    struct Series {
        std::string label;
        StageLegendEntry look;
        std::vector<std::optional<double>> values, theories;
        std::vector<std::optional<MetricRange>> bands = {};
    };
    /// Series that share an axis.
    struct Column {
        QString heading;
        ChartAxis axis;
        std::vector<Series> series;
        std::vector<ChartLevel> references;

        /// The sum of a run's values; empty if one is unknown.
        std::optional<double> total(std::size_t run) const;
        /// True if both have the same unit, so that equal values must get equally long bars.
        bool sharesScaleWith(const Column& other) const;
    };

    std::vector<Column> columns;
    bool stacked = false;
    /// For each run, whether its bars are grey: the "before" of two runs, or a run that is not highlighted.
    std::vector<bool> muted;

    static BarTable of(const StageScene& scene, const Theme& theme);
    /// The bars that one run has below each other.
    std::size_t barsPerRun() const { return stacked ? 1 : columns.front().series.size(); }
    std::vector<StageLegendEntry> legend(const Theme& theme) const;
};

}  // namespace rondo::ui
