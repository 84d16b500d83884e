#pragma once

#include <functional>
#include <vector>

#include "ui/pages/course/views/chart/chart_axis.h"
#include "ui/pages/course/views/stage_paint.h"
#include "ui/pages/course/views/stage_view.h"

namespace rondo::ui {

/// The base of a lesson's charts. A subclass lays its chart out whenever the scene changes, by adding shapes
/// and texts to a list. Painting only replays that list, and notes keep clear of what is on it.
class StageChart : public StageView {
    Q_OBJECT
  public:
    using StageView::StageView;

  protected:
    using Shape = std::function<void(QPainter&)>;

    virtual void layOut() = 0;

    /// `covers` is empty for a shape that notes may cover.
    void addShape(Shape shape, const QRectF& covers = {});
    /// The same, above the other shapes.
    void addShapeOnTop(Shape shape, const QRectF& covers);
    /// Adds wrapped text, above all shapes, and returns the rectangle that it covers.
    QRectF addText(const QRectF& box, Qt::Alignment alignment, const QString& text, StageText style,
                   const QColor& colour);
    /// One line of text that starts, ends or is centred at `point`, and stays inside the view.
    QRectF boxAt(QPointF point, Qt::Alignment alignment, const QString& text, StageText style) const;
    void addLine(const QLineF& line, const QPen& pen);
    /// A band around a value: a line with a cap at each end.
    void addBand(const QLineF& line);
    /// These keep notes and labels off an area or a line.
    void reserve(const QRectF& area) { covered_.push_back(area); }
    void reserveAlong(const QPolygonF& line);
    bool isFree(const QRectF& box) const;

    /// Adds the title and the legend, and with `tags` says which runs are predicted, changed or running.
    /// Returns the area below them.
    QRectF addHeader(const std::vector<StageLegendEntry>& legend, bool tags);
    /// Adds the labels of the ticks below `plot`, and returns the ticks. `preferred` is used if its labels
    /// fit.
    std::vector<double> addTicksBelow(const QRectF& plot, const ChartAxis& axis,
                                      const std::vector<double>& preferred = {});
    /// The pen of a reference line.
    QPen levelPen() const;

    std::vector<QRectF> keepClear() const override { return covered_; }

  private:
    void refresh() final;
    void paintEvent(QPaintEvent* event) final;
    QStringList tagTexts(double maxWidth) const;

    std::vector<Shape> shapes_, onTop_;
    std::vector<QRectF> covered_;
};

}  // namespace rondo::ui
