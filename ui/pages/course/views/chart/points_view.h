#pragma once

#include <string>
#include <vector>

#include "ui/pages/course/views/chart/line_chart.h"

namespace rondo::ui {

/// Each run as a point with its value, joined to a line for each `y` and each `series`. A missing run is a
/// dashed column at its x, if that follows from its settings.
class PointsView final : public StageLineChart {
    Q_OBJECT
  public:
    using StageLineChart::StageLineChart;

    QRectF anchorOf(const LessonNote& note) const override;
    bool isBlank() const override { return dots_.empty(); }

  private:
    struct Dot {
        const StageRun* run;
        std::string label;  ///< of its `y`
        QPointF value;
        QColor colour;
        std::optional<MetricRange> band;
    };
    struct Group {
        std::string label;
        std::vector<const StageRun*> runs;
    };

    void layOut() override;
    NoteMark markOf(const LessonNote&) const override { return NoteMark::Ring; }
    std::vector<Group> groups() const;
    /// A line through the runs that have both values, from left to right.
    std::vector<Dot> dotsOf(const Group& group, const LessonView::Option& y, const QColor& colour) const;
    /// Collects `dots_` too.
    std::vector<Line> collectLines();
    Axes axesFor(const std::vector<Line>& lines) const;
    void addMissingRuns();
    /// Leaves the text out and returns false if there is no free place beside the dot.
    bool addDotText(const Dot& dot, const QString& text);

    std::vector<Dot> dots_;
};

}  // namespace rondo::ui
