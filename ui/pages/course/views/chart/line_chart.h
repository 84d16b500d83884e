#pragma once

#include <QPolygonF>
#include <vector>

#include "ui/pages/course/views/chart/chart_options.h"
#include "ui/pages/course/views/chart/chart_view.h"

namespace rondo::ui {

/// The base of the charts with two axes. Each line has its label in a column at the right, near its last
/// point.
class StageLineChart : public StageChart {
    Q_OBJECT
  public:
    using StageChart::StageChart;

    QStringList valuesInWords() const override { return values_; }

  protected:
    struct Line {
        QString label, detail;  ///< the label may be empty
        QColor colour;
        std::vector<QPointF> points;  ///< values; one that an axis cannot show breaks the line
        bool band = false;  ///< drawn as a pale band, which stays visible behind a line that matches it
    };
    struct Axes {
        ChartAxis x, y;
        QString xName, yName;
        std::vector<double> xTicks;  ///< preferred to round numbers if they fit
    };

    /// Fits `axis` to the values and the view's levels, and applies `y_min` and `y_max`.
    void fitYAxis(ChartAxis& axis, std::vector<double> values) const;
    /// Adds the header, the axes, the levels, and the lines with their labels.
    void addPlot(const Axes& axes, const std::vector<Line>& lines, bool joined = true);
    void addDot(QPointF pixel, const QColor& colour, bool hollow = false);

    const QRectF& plot() const { return plot_; }
    bool canShow(QPointF value) const { return axes_.x.canShow(value.x()) && axes_.y.canShow(value.y()); }
    /// A value beyond an axis is placed at its end.
    QPointF pixelOf(QPointF value) const;
    /// The anchor of a note on one point.
    QRectF ringAround(QPointF value) const;

  private:
    /// Names the lines that have no points above the plot, where their place suggests no value. Returns the
    /// area below.
    QRectF addMissingLines(const std::vector<Line>& lines, const QRectF& area);
    void addAxes(const QRectF& area, double labelWidth);
    void addLevels();
    void addStroke(const Line& line);
    /// Labels a line that stops early beside its end, if there is room.
    bool addLabelAtEnd(const Line& line, QPointF end);
    void addLineLabels(const std::vector<Line>& lines, const QRectF& column);

    Axes axes_;
    QRectF plot_;
    QStringList values_;
};

}  // namespace rondo::ui
