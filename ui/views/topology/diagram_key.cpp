#include "ui/views/topology/diagram_key.h"

#include <QFontMetricsF>
#include <algorithm>
#include <numeric>

#include "ui/kit/strokes.h"
#include "ui/kit/text_size.h"
#include "ui/views/topology/rank_groups.h"

namespace rondo::ui {

QRectF takeKeyRow(QRectF& area, const DiagramScene& scene) {
    const QRectF row(area.left(), area.bottom() - 1.2 * scene.unit(), area.width(), 1.2 * scene.unit());
    area.setBottom(row.top() - 0.35 * scene.unit());
    return row;
}

void paintKey(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene, const QRectF& row,
              std::vector<KeyEntry> entries) {
    if (row.isEmpty()) return;
    const double unit = scene.unit(), gap = unit;
    const QFont font = captionFont(scene.theme);
    const auto indentOf = [&](const KeyEntry& entry) {
        return entry.swatch ? (entry.swatchUnits + 0.35) * unit : 0;
    };
    const auto widthOf = [&](const KeyEntry& entry) {
        return indentOf(entry) + cachedTextWidth(entry.text, font) + 1;
    };
    double width = -gap;
    for (const KeyEntry& entry : entries) width += widthOf(entry) + gap;
    for (; !entries.empty() && width > row.width(); entries.pop_back())
        width -= widthOf(entries.back()) + gap;
    QRectF box(row.center().x() - width / 2, row.top(), 0, row.height());
    for (const KeyEntry& entry : entries) {
        box.setWidth(widthOf(entry));
        if (entry.swatch)
            entry.swatch(painter, {box.left(), row.center().y() - unit / 2, entry.swatchUnits * unit, unit});
        paintNodeText(painter, scene, box.adjusted(indentOf(entry), 0, 1, 0), {entry.text},
                      TextStyle::Caption, scene.theme.mutedText, Qt::AlignLeft | Qt::AlignVCenter);
        box.moveLeft(box.right() + gap);
    }
    labels.reserve(row);
}

KeyEntry arrowKey(const QString& text, const ArrowStyle& style) {
    const auto swatch = [style](QPainter& painter, const QRectF& box) {
        paintArrow(painter, {{}, {box.left(), box.center().y()}, {box.right(), box.center().y()}}, style);
    };
    return {text, swatch, 1.4};
}

void paintNodeText(QPainter& painter, const DiagramScene& scene, const QRectF& box,
                   const QStringList& wordings, TextStyle style, const QColor& colour,
                   Qt::Alignment alignment) {
    painter.setFont(fontOf(scene.theme, style));
    painter.setPen(colour);
    paintFittingText(painter, box, wordings, alignment);
}

void paintRoundedBox(QPainter& painter, const QRectF& box, double radius, const QColor& fill,
                     const QColor& outline, double width, Qt::PenStyle style) {
    painter.setPen(outline.isValid() ? QPen(outline, width, style) : QPen(Qt::NoPen));
    painter.setBrush(fill.isValid() ? QBrush(fill) : QBrush());
    painter.drawRoundedRect(box, radius, radius);
}

void paintNodeCard(QPainter& painter, const DiagramScene& scene, const QRectF& box, bool isGroup,
                   bool alert) {
    const Theme& theme = scene.theme;
    const double radius = std::min(0.5 * scene.unit(), box.height() / 3), shift = 0.16 * scene.unit();
    for (int behind = isGroup ? 2 : 0; behind > 0; --behind)
        paintRoundedBox(painter, box.translated(behind * shift, -behind * shift), radius, theme.panel,
                        theme.line);
    paintRoundedBox(painter, box, radius, theme.panel, alert ? theme.fault : theme.line,
                    theme.lineWidth * (alert ? 1.3 : 0.85));
}

void paintBusyBar(QPainter& painter, const Theme& theme, const QRectF& bar, double busy, const QColor& fill) {
    const double split = bar.left() + std::clamp(busy, 0.0, 1.0) * bar.width();
    const QRectF idle(QPointF(split, bar.top()), bar.bottomRight());
    painter.fillRect(idle, theme.wait);
    if (idle.width() >= 1) paintHatch(painter, idle, theme.waitHatch, 5);
    painter.fillRect(QRectF(bar.topLeft(), QPointF(split, bar.bottom())), fill);
}

QString rangeLabel(const DiagramNode& node) {
    return node.count == 1 ? QString::number(node.rank)
                           : QStringLiteral("%1–%2").arg(node.rank).arg(node.rank + node.count - 1);
}

std::vector<DiagramNode> groupIndices(int count, int maxNodes, const std::vector<int>& outliers) {
    std::vector<int> indices(static_cast<std::size_t>(std::max(1, count)));
    std::iota(indices.begin(), indices.end(), 0);
    return groupRanks(indices, std::max(1, maxNodes), outliers);
}

}  // namespace rondo::ui
