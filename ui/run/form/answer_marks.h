#pragma once

#include <QPainter>
#include <functional>

#include "ui/run/form/answer_chart.h"

namespace rondo::ui {

/// Draws the bars, lines, points and values of one metric, for the small chart of an answer.
class AnswerMarks {
  public:
    using PointOf = std::function<QPointF(std::size_t entry, double value)>;
    using ValueOf = std::optional<double> (AnswerChart::*)(std::size_t entry, Metric metric) const;

    /// Labels stay within `bounds`.
    AnswerMarks(QPainter& painter, const Theme& theme, Metric metric, const QRectF& bounds)
        : painter_(painter), theme_(theme), metric_(metric), bounds_(bounds) {}

    /// With the range of the seeds. A bar that fills `track` has the value `largest`.
    void bar(const AnswerChart& chart, std::size_t entry, const QRectF& track, double largest,
             const QColor& colour);
    /// Joins the neighbours that have a value, and puts a dot of this radius on each.
    void line(const AnswerChart& chart, ValueOf valueOf, const PointOf& pointOf, const QPen& pen,
              double radius);
    /// With the range of the seeds. It is hollow and at zero while the entry has no value.
    void point(const AnswerChart& chart, std::size_t entry, const PointOf& pointOf, double radius,
               const QColor& colour);
    /// The entry's value above its point.
    void valueLabel(const AnswerChart& chart, std::size_t entry, const PointOf& pointOf, double radius,
                    const QColor& colour);
    /// Left out if it would touch an earlier label or a point.
    void label(const QString& text, QPointF topCentre, const QColor& colour);

  private:
    /// A line with a cap at each end; `cap` is half of one.
    void whisker(const QLineF& line, QPointF cap);

    QPainter& painter_;
    const Theme& theme_;
    const Metric metric_;
    const QRectF bounds_;
    std::vector<QRectF> labels_, points_;
};

/// The length of a value's bar or the height of its point, from 0 to 1. An infinite value has the full one.
double fractionOfLargest(double value, double largest);

}  // namespace rondo::ui
