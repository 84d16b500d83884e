#include "ui/run/form/answer_marks.h"

#include <algorithm>

#include "ui/tr.h"

namespace rondo::ui {

double fractionOfLargest(double value, double largest) {
    return value > 0 ? std::min(1.0, value / largest) : 0;
}

void AnswerMarks::whisker(const QLineF& line, QPointF cap) {
    painter_.setPen(QPen(theme_.text, 1.2));
    painter_.drawLine(line);
    for (const QPointF end : {line.p1(), line.p2()}) painter_.drawLine(end - cap, end + cap);
}

void AnswerMarks::bar(const AnswerChart& chart, std::size_t entry, const QRectF& track, double largest,
                      const QColor& colour) {
    const auto value = chart.value(entry, metric_);
    if (!value) return;
    const auto widthOf = [&](double one) {
        return std::max(2.0, fractionOfLargest(one, largest) * track.width());
    };
    painter_.setPen(Qt::NoPen);
    painter_.setBrush(colour);
    painter_.drawRoundedRect(QRectF(track.topLeft(), QSizeF(widthOf(*value), track.height())), 2, 2);
    if (const auto range = chart.range(entry, metric_))
        whisker(QLineF(widthOf(range->min), 0, widthOf(range->max), 0)
                    .translated(track.left(), track.center().y()),
                {0, std::min(0.7 * track.height(), 0.5 * theme_.fontPixels)});
}

void AnswerMarks::line(const AnswerChart& chart, ValueOf valueOf, const PointOf& pointOf, const QPen& pen,
                       double radius) {
    for (std::size_t entry = 0; entry < chart.entries.size(); ++entry) {
        const auto value = (chart.*valueOf)(entry, metric_);
        if (!value) continue;
        painter_.setPen(pen);
        if (const auto left = entry > 0 ? (chart.*valueOf)(entry - 1, metric_) : std::nullopt)
            painter_.drawLine(pointOf(entry - 1, *left), pointOf(entry, *value));
        if (radius <= 0) continue;
        painter_.setPen(Qt::NoPen);
        painter_.setBrush(pen.color());
        painter_.drawEllipse(pointOf(entry, *value), radius, radius);
    }
}

void AnswerMarks::point(const AnswerChart& chart, std::size_t entry, const PointOf& pointOf, double radius,
                        const QColor& colour) {
    const auto value = chart.value(entry, metric_);
    painter_.setPen(colour);
    painter_.setBrush(value ? colour : theme_.panel);
    const QPointF centre = pointOf(entry, value.value_or(0));
    painter_.drawEllipse(centre, radius, radius);
    points_.emplace_back(centre - QPointF(radius, radius) / 2, QSizeF(radius, radius));
    if (const auto range = chart.range(entry, metric_))
        whisker({pointOf(entry, range->min), pointOf(entry, range->max)}, {1.5 * radius, 0});
}

void AnswerMarks::valueLabel(const AnswerChart& chart, std::size_t entry, const PointOf& pointOf,
                             double radius, const QColor& colour) {
    QString text = chart.valueText(entry, metric_);
    if (text.isEmpty() && chart.entries[entry].outcome) text = QStringLiteral("–");
    if (text.isEmpty() && chart.entries[entry].running) text = tr("running");
    const auto range = chart.range(entry, metric_);
    const QPointF top = pointOf(entry, range ? range->max : chart.value(entry, metric_).value_or(0));
    label(text, top - QPointF(0, radius + QFontMetricsF(painter_.font()).height()), colour);
}

void AnswerMarks::label(const QString& text, QPointF topCentre, const QColor& colour) {
    const QFontMetricsF metrics(painter_.font());
    QRectF box(0, topCentre.y(), metrics.horizontalAdvance(text) + 1, metrics.height());
    box.moveLeft(
        std::max(bounds_.left(), std::min(topCentre.x() - box.width() / 2, bounds_.right() - box.width())));
    const auto touches = [&](const QRectF& other) { return other.adjusted(-2, 0, 2, 0).intersects(box); };
    if (text.isEmpty() || box.width() > bounds_.width() || std::ranges::any_of(labels_, touches)) return;
    if (std::ranges::any_of(points_, [&](const QRectF& point) { return point.intersects(box); })) return;
    painter_.fillRect(box.adjusted(0, 2, 0, -2), theme_.panel);  // it may lie on a line
    painter_.setPen(colour);
    painter_.drawText(labels_.emplace_back(box), Qt::AlignCenter, text);
}

}  // namespace rondo::ui
