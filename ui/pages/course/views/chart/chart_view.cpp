#include "ui/pages/course/views/chart/chart_view.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"

namespace rondo::ui {

void StageChart::refresh() {
    shapes_.clear();
    onTop_.clear();
    covered_.clear();
    layOut();
}

void StageChart::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    painter.setRenderHint(QPainter::Antialiasing);
    for (const Shape& shape : shapes_) {
        painter.save();
        shape(painter);
        painter.restore();
    }
    for (const Shape& shape : onTop_) shape(painter);
}

void StageChart::addShape(Shape shape, const QRectF& covers) {
    shapes_.push_back(std::move(shape));
    if (!covers.isEmpty()) covered_.push_back(covers);
}

void StageChart::addShapeOnTop(Shape shape, const QRectF& covers) {
    onTop_.push_back(std::move(shape));
    covered_.push_back(covers);
}

QRectF StageChart::addText(const QRectF& box, Qt::Alignment alignment, const QString& text, StageText style,
                           const QColor& colour) {
    if (text.isEmpty()) return {};
    onTop_.emplace_back([=, this](QPainter& painter) {
        paintStageText(painter, box, alignment, text, stageTheme(), style, colour);
    });
    const QFontMetricsF metrics(stageFont(stageTheme(), style));
    return covered_.emplace_back(
        metrics.boundingRect(box, static_cast<int>(alignment) | Qt::TextWordWrap, text));
}

QRectF StageChart::boxAt(QPointF point, Qt::Alignment alignment, const QString& text, StageText style) const {
    const QSizeF size(stageTextWidth(stageTheme(), style, text), stageLineHeight(stageTheme(), style));
    const double across = alignment.testFlag(Qt::AlignLeft)    ? 0
                          : alignment.testFlag(Qt::AlignRight) ? 1
                                                               : 0.5;
    const double down = alignment.testFlag(Qt::AlignTop) ? 0 : alignment.testFlag(Qt::AlignBottom) ? 1 : 0.5;
    const double left = std::max(0.0, std::min(point.x() - across * size.width(), width() - size.width()));
    return {QPointF(left, point.y() - down * size.height()), size};
}

void StageChart::addLine(const QLineF& line, const QPen& pen) {
    addShape([=](QPainter& painter) {
        painter.setRenderHint(QPainter::Antialiasing, pen.widthF() > 1);
        painter.setPen(pen);
        painter.drawLine(line);
    });
}

void StageChart::addBand(const QLineF& line) {
    const double half = 0.35 * stageTheme().fontPixels;
    const QPointF cap = line.dy() == 0 ? QPointF(0, half) : QPointF(half, 0);
    const auto paint = [=, this](QPainter& painter) {
        painter.setPen(QPen(stageTheme().text, 1.5));
        painter.drawLines(
            {line, QLineF(line.p1() - cap, line.p1() + cap), QLineF(line.p2() - cap, line.p2() + cap)});
    };
    addShapeOnTop(paint, QRectF(line.p1() - cap, line.p2() + cap).normalized());
}

void StageChart::reserveAlong(const QPolygonF& line) {
    const double spacing = stageTheme().fontPixels * 0.8, half = stageTheme().lineWidth;
    QPointF last(-spacing, -spacing);
    for (qsizetype i = 1; i < line.size(); ++i) {
        const QLineF segment(line[i - 1], line[i]);
        const int parts = 1 + static_cast<int>(2 * segment.length() / spacing);
        for (int part = 0; part <= parts; ++part) {
            const QPointF point = segment.pointAt(static_cast<double>(part) / parts);
            if (QLineF(last, point).length() < spacing) continue;
            covered_.emplace_back(point - QPointF(half, half), QSizeF(2 * half, 2 * half));
            last = point;
        }
    }
}

bool StageChart::isFree(const QRectF& box) const {
    return QRectF(rect()).contains(box) &&
           std::ranges::none_of(covered_, [&](const QRectF& area) { return area.intersects(box); });
}

QStringList StageChart::tagTexts(double maxWidth) const {
    const QFont font = stageFont(stageTheme(), StageText::Small);
    QStringList texts;
    for (const StageRun& run : scene().runs) {
        const QString tag = runTagText(run);
        if (tag.isEmpty() || (run.state == StageRun::State::Running && run.changes.isEmpty())) continue;
        const auto sameTag = [&](const StageRun& other) { return runTagText(other) == tag; };
        QStringList wordings{tag, tag.section(QStringLiteral(" · "), 0, 0)};
        if (std::ranges::count_if(scene().runs, sameTag) == 1)
            wordings.prepend(run.label + QStringLiteral(" · ") + tag);
        texts << firstFitting(wordings, font, maxWidth - stageTagSize(stageTheme(), {}).width());
    }
    texts.removeDuplicates();
    texts.removeAll(QString());
    return texts;
}

QRectF StageChart::addHeader(const std::vector<StageLegendEntry>& legend, bool tags) {
    const Theme& look = stageTheme();
    const QRectF area = stageArea();
    QRectF row = addText(area, Qt::AlignLeft | Qt::AlignTop, scene().title, StageText::Title, look.text);
    if (row.isEmpty()) row = {area.topLeft(), QSizeF(0, 0)};
    double bottom = row.bottom(), right = area.right();
    // Fills the title's row from the right, and then the rows below it.
    const auto place = [&](QSizeF size) {
        if (right - size.width() < row.right() + look.space(4) && bottom > area.top()) {
            row = {area.left(), bottom + look.space(1), 0, 0};
            right = area.right();
        }
        const QRectF box(
            {right - size.width(), row.top() + std::max(0.0, (row.height() - size.height()) / 2)}, size);
        right = box.left() - look.space(3);
        bottom = std::max(bottom, box.bottom());
        return box;
    };
    if (!legend.empty()) {
        const QRectF box = place(stageLegendSize(look, legend, area.width() - 1) + QSizeF(1, 0));
        addShape([=, this](QPainter& painter) { paintStageLegend(painter, box, legend, stageTheme()); }, box);
    }
    for (const QString& tag : tags ? tagTexts(area.width()) : QStringList()) {
        const QRectF box = place(stageTagSize(look, tag));
        addShape([=, this](QPainter& painter) { paintStageTag(painter, box.topLeft(), tag, stageTheme()); },
                 box);
    }
    return area.adjusted(0, bottom > area.top() ? bottom - area.top() + look.space(4) : 0, 0, 0);
}

std::vector<double> StageChart::addTicksBelow(const QRectF& plot, const ChartAxis& axis,
                                              const std::vector<double>& preferred) {
    const Theme& look = stageTheme();
    const auto boxOf = [&](double tick) {
        return boxAt({plot.left() + axis.fractionOf(tick) * plot.width(), plot.bottom() + look.space(1)},
                     Qt::AlignTop, axis.tickText(tick), StageText::Small);
    };
    const auto crowded = [&](const std::vector<double>& ticks) {
        const auto touch = [&](double a, double b) {
            return boxOf(a).right() + look.space(2) > boxOf(b).left();
        };
        return std::ranges::adjacent_find(ticks, touch) != ticks.end();
    };
    std::vector<double> ticks = preferred;
    for (int count = std::clamp(static_cast<int>(plot.width() / (5 * look.fontPixels)), 2, 7);
         count > 0 && (ticks.empty() || crowded(ticks)); --count)
        ticks = axis.ticks(count);
    if (crowded(ticks)) ticks.resize(1);
    for (const double tick : ticks)
        addText(boxOf(tick), Qt::AlignCenter, axis.tickText(tick), StageText::Small, look.mutedText);
    return ticks;
}

QPen StageChart::levelPen() const {
    return {stageTheme().mutedText, stageTheme().lineWidth * 0.55, Qt::DashLine, Qt::FlatCap};
}

}  // namespace rondo::ui
