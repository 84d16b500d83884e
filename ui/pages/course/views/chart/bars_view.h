#pragma once

#include <map>
#include <string>
#include <utility>

#include "ui/pages/course/views/chart/bar_table.h"
#include "ui/pages/course/views/chart/chart_view.h"

namespace rondo::ui {

/// Horizontal bars with their values, in a row for each run. A few runs have headings above their bars; more
/// have their labels at the left.
class BarsView final : public StageChart {
    Q_OBJECT
  public:
    using StageChart::StageChart;

    QRectF anchorOf(const LessonNote& note) const override;
    bool isBlank() const override { return blank_; }
    QStringList valuesInWords() const override;

  private:
    /// The vertical layout, which all columns share.
    struct Rows {
        double top = 0, pitch = 0;
        double heading = 0;  ///< the height above a run's bars; 0 if the labels are at the left
        double bar = 0;      ///< from one of a run's bars to the next
    };

    void layOut() override;
    NoteMark markOf(const LessonNote& note) const override;
    void layOutRows(const QRectF& area, bool headings);
    /// The full width of `plot` at the height of one bar.
    QRectF laneOf(const QRectF& plot, std::size_t run, std::size_t bar) const;
    /// Returns the left edge of the bars.
    double addRunLabels(const QRectF& area);
    void addHeading(const QRectF& box, const StageRun& run, bool muted);
    /// The headline that follows a run's last value, if its heading doesn't show it.
    QString headlineAfter(const BarTable::Column& column, std::size_t run) const;
    QRectF plotOf(const BarTable::Column& column, const QRectF& area) const;
    void addColumn(const BarTable::Column& column, const QRectF& area);
    void addScale(const ChartAxis& axis, const QRectF& plot);
    /// A vertical line through all rows.
    void addRule(double x, const QRectF& plot, const QPen& pen);
    void addReferences(const BarTable::Column& column, const QRectF& plot);
    void addRun(const BarTable::Column& column, const QRectF& plot, std::size_t run);
    void addStack(const BarTable::Column& column, const QRectF& lane, std::size_t run);
    /// Returns the colour of the bar.
    QColor addBar(const QRectF& bar, const StageLegendEntry& look, std::size_t run, bool keepsColour);
    /// Text that hides the rules behind it.
    void addValueText(const QRectF& box, const QString& text, StageText style, const QColor& colour);
    /// Adds what follows a bar, and returns the area that a note on the bar points at.
    QRectF addBarEnd(const BarTable::Column& column, const QRectF& lane, const QRectF& bar, double value,
                     std::optional<double> theory, const QString& headline,
                     std::optional<MetricRange> band = {});

    BarTable table_;
    Rows rows_;
    std::map<std::pair<std::string, std::string>, QRectF> anchors_;  ///< by run and label
    std::vector<QRectF> shortBars_;  ///< the anchors that include a bar's value
    bool blank_ = true;
};

}  // namespace rondo::ui
