#include "ui/pages/course/views/chart/line_chart.h"

#include <algorithm>
#include <cmath>

#include "engine/base/typed_input.h"
#include "ui/kit/chart_text.h"

namespace rondo::ui {

namespace {

/// Moves boxes that are sorted from top to bottom apart, and keeps them inside `column` if they fit.
void spreadLineLabels(std::vector<QRectF>& boxes, const QRectF& column, double gap) {
    double edge = column.top();
    for (QRectF& box : boxes) {
        box.moveTop(std::max(box.top(), edge));
        edge = box.bottom() + gap;
    }
    edge = column.bottom();
    for (auto box = boxes.rbegin(); box != boxes.rend(); ++box) {
        box->moveBottom(std::min(box->bottom(), edge));
        edge = box->top() - gap;
    }
}

}  // namespace

void StageLineChart::fitYAxis(ChartAxis& axis, std::vector<double> values) const {
    for (const ChartLevel& level : chartLevels(scene(), "level", axis)) values.push_back(level.value);
    axis.fit(values);
    const double low = typedNumber(scene().view.option("y_min"), false).value();
    const double high = typedNumber(scene().view.option("y_max"), false).value();
    if (axis.canShow(low) && low < axis.high) axis.low = low;
    axis.roundEnds();
    if (axis.canShow(high) && high > axis.low) axis.high = high;
    if (axis.canShow(low) && low < axis.high) axis.low = low;
}

QPointF StageLineChart::pixelOf(QPointF value) const {
    return {plot_.left() + axes_.x.fractionOf(value.x()) * plot_.width(),
            plot_.bottom() - axes_.y.fractionOf(value.y()) * plot_.height()};
}

QRectF StageLineChart::ringAround(QPointF value) const {
    const double radius = stageTheme().fontPixels * 0.7;
    return {pixelOf(value) - QPointF(radius, radius), QSizeF(2 * radius, 2 * radius)};
}

void StageLineChart::addPlot(const Axes& axes, const std::vector<Line>& lines, bool joined) {
    constexpr std::size_t kMaxSpokenPoints = 12;  // a longer line is told by its end
    values_.clear();
    for (const Line& line : lines) {
        QStringList points;
        for (const QPointF point : line.points)
            if (line.points.size() <= kMaxSpokenPoints && std::isfinite(point.y()))
                points << tr("%1 at %2").arg(axes.y.valueText(point.y()), axes.x.valueText(point.x()));
        if (!line.points.empty() && !line.detail.isEmpty() && !points.join(u' ').contains(line.detail))
            points << line.detail;
        if (!points.isEmpty())
            values_ << tr("%1: %2").arg(line.label.isEmpty() ? axes.yName : line.label, points.join(u", "));
    }
    if (!values_.isEmpty()) values_.prepend(tr("%1 by %2").arg(axes.yName, axes.xName));
    const Theme& look = stageTheme();
    axes_ = axes;
    const QRectF area = addMissingLines(lines, addHeader({}, true));
    double labelWidth = 0;
    for (const Line& line : lines)
        if (!line.label.isEmpty() && !line.points.empty())
            labelWidth = std::max({labelWidth, stageTextWidth(look, StageText::Strong, line.label),
                                   stageTextWidth(look, StageText::Small, line.detail)});
    labelWidth = std::min(labelWidth, area.width() * (lines.size() > 4 ? 0.32 : 0.25));
    addAxes(area, labelWidth);
    for (const bool band : {true, false})
        for (const Line& line : lines)
            if (line.band == band && (joined || band)) addStroke(line);
    addLevels();
    addLineLabels(lines, {area.right() - labelWidth, area.top(), labelWidth, plot_.bottom() - area.top()});
}

QRectF StageLineChart::addMissingLines(const std::vector<Line>& lines, const QRectF& area) {
    const Theme& look = stageTheme();
    QRectF box(area.left() - look.space(2), area.top(), 0, 0);
    for (const Line& line : lines) {
        if (line.label.isEmpty() || !line.points.empty()) continue;
        const QString text = tr("%1: ?").arg(line.label);
        const QSizeF size(stageTextWidth(look, StageText::Strong, text) + look.space(6),
                          stageLineHeight(look, StageText::Strong) + look.space(3));
        box = {QPointF(box.right() + look.space(2), box.top()), size};
        if (box.right() > area.right()) box.moveTo(area.left(), box.bottom() + look.space(1));
        addShape([=, this](QPainter& painter) { paintStagePlaceholder(painter, box, stageTheme(), {}); },
                 box);
        addText(box, Qt::AlignCenter, text, StageText::Strong, chartInk(line.colour, look));
    }
    return box.isEmpty() ? area
                         : QRectF(QPointF(area.left(), box.bottom() + look.space(2)), area.bottomRight());
}

void StageLineChart::addAxes(const QRectF& area, double labelWidth) {
    const Theme& look = stageTheme();
    const double line = stageLineHeight(look, StageText::Label);
    const QString yName = axes_.y.titled(axes_.yName);
    const bool inTitle = scene().title.startsWith(yName, Qt::CaseInsensitive);
    plot_ =
        area.adjusted(0, inTitle ? line : 2 * line, -labelWidth - look.space(6), -2 * line - look.space(2));
    const std::vector<double> ticks =
        axes_.y.ticks(std::min(7, static_cast<int>(plot_.height() / (2.4 * line))));
    double gutter = 0;
    for (const double tick : ticks)
        gutter = std::max(gutter, stageTextWidth(look, StageText::Small, axes_.y.tickText(tick)));
    plot_.setLeft(area.left() + gutter + look.space(3));
    for (const double tick : ticks) {
        const double y = pixelOf({0, tick}).y();
        const QString text = axes_.y.tickText(tick);
        addLine({plot_.left(), y, plot_.right(), y}, QPen(look.grid, 1));
        addText(boxAt({area.left() + gutter, y}, Qt::AlignRight, text, StageText::Small), Qt::AlignCenter,
                text, StageText::Small, look.mutedText);
    }
    addLine({plot_.bottomLeft(), plot_.bottomRight()}, QPen(look.line, 1));
    for (const double tick : addTicksBelow(plot_, axes_.x, axes_.xTicks)) {
        const double x = pixelOf({tick, 0}).x();
        addLine({x, plot_.bottom(), x, plot_.bottom() + 4}, QPen(look.line, 1));
    }
    if (!inTitle) addText(area, Qt::AlignLeft | Qt::AlignTop, yName, StageText::Label, look.mutedText);
    addText({plot_.topLeft(), QPointF(plot_.right(), area.bottom())}, Qt::AlignHCenter | Qt::AlignBottom,
            axes_.x.titled(axes_.xName), StageText::Label, look.mutedText);
}

void StageLineChart::addLevels() {
    for (const ChartLevel& level : chartLevels(scene(), "level", axes_.y)) {
        if (level.value < axes_.y.low || level.value > axes_.y.high) continue;
        const double y = pixelOf({0, level.value}).y();
        const double width = stageTextWidth(stageTheme(), StageText::Small, level.text);
        std::vector<QRectF> places;
        for (const double along : {0.0, 1.0, 0.5, 0.25, 0.75})
            for (const Qt::Alignment side : {Qt::AlignBottom, Qt::AlignTop})
                places.push_back(boxAt({plot_.left() + 4 + along * (plot_.width() - width - 8),
                                        side.testFlag(Qt::AlignTop) ? y + 3 : y - 3},
                                       side | Qt::AlignLeft, level.text, StageText::Small));
        const auto free = std::ranges::find_if(places, [this](const QRectF& box) { return isFree(box); });
        addText(free == places.end() ? places.front() : *free, Qt::AlignCenter, level.text, StageText::Small,
                stageTheme().mutedText);
        addLine({plot_.left(), y, plot_.right(), y}, levelPen());
        reserveAlong(QPolygonF({QPointF(plot_.left(), y), QPointF(plot_.right(), y)}));
    }
}

void StageLineChart::addStroke(const Line& line) {
    const QPen pen(faded(line.colour, line.band ? 110 : 255),
                   stageTheme().lineWidth * (line.band ? 3.6 : 1.1), Qt::SolidLine, Qt::RoundCap,
                   Qt::RoundJoin);
    std::vector<QPolygonF> pieces(1);
    for (const QPointF point : line.points)
        if (canShow(point))
            pieces.back() << pixelOf(point);
        else if (!pieces.back().isEmpty())
            pieces.emplace_back();
    for (const QPolygonF& piece : pieces) {
        addShape([=](QPainter& painter) {
            painter.setPen(pen);
            painter.drawPolyline(piece);
        });
        reserveAlong(piece);
    }
}

void StageLineChart::addDot(QPointF pixel, const QColor& colour, bool hollow) {
    const double radius = stageTheme().fontPixels * 0.4;
    const QRectF box(pixel - QPointF(radius, radius), QSizeF(2 * radius, 2 * radius));
    addShape(
        [=, this](QPainter& painter) {
            painter.setPen(QPen(hollow ? colour : stageTheme().panel, hollow ? 2 : 1.5));
            painter.setBrush(hollow ? stageTheme().panel : colour);
            painter.drawEllipse(box);
        },
        box);
}

bool StageLineChart::addLabelAtEnd(const Line& line, QPointF end) {
    const Theme& look = stageTheme();
    const double row = stageLineHeight(look, StageText::Strong), reach = look.fontPixels;
    const QSizeF size(std::max(stageTextWidth(look, StageText::Strong, line.label),
                               stageTextWidth(look, StageText::Small, line.detail)),
                      line.detail.isEmpty() ? row : 2 * row);
    if (end.x() > plot_.right() - 3 * reach) return false;
    for (const double top : {-row / 2, -size.height() - reach / 4, reach / 2, 2 * reach}) {
        const QRectF box(end + QPointF(reach, top), size);
        if (box.bottom() > plot_.bottom() || box.right() > plot_.right() || !isFree(box)) continue;
        addShape(
            [=, this](QPainter& painter) { painter.fillRect(box, stageTheme().panel); });  // hides the grid
        addText(box, Qt::AlignLeft | Qt::AlignTop, line.label, StageText::Strong,
                chartInk(line.colour, look));
        addText(box, Qt::AlignLeft | Qt::AlignBottom, line.detail, StageText::Small, look.mutedText);
        return true;
    }
    return false;
}

void StageLineChart::addLineLabels(const std::vector<Line>& lines, const QRectF& column) {
    const Theme& look = stageTheme();
    struct Label {
        const Line* line;
        QPointF end;  ///< of the line; its x is 0 if it has no points
        double nameHeight, detailHeight;
    };
    std::vector<Label> labels;
    double needed = 0;
    for (const Line& line : lines) {
        if (line.label.isEmpty() || line.points.empty()) continue;
        const auto last = std::find_if(line.points.rbegin(), line.points.rend(),
                                       [this](QPointF one) { return canShow(one); });
        if (last != line.points.rend() && addLabelAtEnd(line, pixelOf(*last))) continue;
        const auto heightOf = [&](const QString& text, StageText style) {
            return text.isEmpty() ? 0 : wrappedHeight(text, stageFont(look, style), column.width());
        };
        labels.push_back({&line, last == line.points.rend() ? QPointF(0, plot_.center().y()) : pixelOf(*last),
                          heightOf(line.label, StageText::Strong), heightOf(line.detail, StageText::Small)});
        needed += labels.back().nameHeight + labels.back().detailHeight + look.space(1);
    }
    const bool details = needed <= column.height();
    std::ranges::stable_sort(labels, {}, [](const Label& label) { return label.end.y(); });
    std::vector<QRectF> boxes;
    boxes.reserve(labels.size());
    const double half = stageLineHeight(look, StageText::Strong) / 2;
    for (const Label& label : labels)
        boxes.emplace_back(column.left(), label.end.y() - half, column.width(),
                           label.nameHeight + (details ? label.detailHeight : 0));
    spreadLineLabels(boxes, column, look.space(1));
    for (std::size_t i = 0; i < labels.size(); ++i) {
        const Line& line = *labels[i].line;
        addText(boxes[i], Qt::AlignLeft | Qt::AlignTop, line.label, StageText::Strong,
                chartInk(line.colour, look));
        if (details)
            addText(boxes[i], Qt::AlignLeft | Qt::AlignBottom, line.detail, StageText::Small, look.mutedText);
        if (labels[i].end.x() == 0) continue;
        const QPointF bend(plot_.right() + look.space(2), labels[i].end.y());
        addLine({labels[i].end, bend}, QPen(look.line, 1.1, Qt::DotLine));
        addLine({bend, QPointF(column.left() - 3, boxes[i].top() + half)}, QPen(line.colour, 1.3));
    }
}

}  // namespace rondo::ui
