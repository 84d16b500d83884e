#include "ui/kit/run_legend.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/kit/chart_text.h"

namespace rondo::ui {

RunLegend::RunLegend(std::span<const Entry> entries, double width, int maxRows, const Theme& theme)
    : font_(captionFont(theme)), indent_(theme.space(7)), gap_(theme.space(3)) {
    qsizetype mostNames = 0;
    for (const Entry& entry : entries) mostNames = std::max(mostNames, entry.names.size());
    for (qsizetype skipped = 0; skipped < mostNames && (skipped == 0 || rows_ > maxRows); ++skipped)
        layOut(entries, skipped, width);
    if (rows_ <= maxRows + 1) return;
    font_.setPixelSize(std::min(font_.pixelSize(), captionFont(Theme::light()).pixelSize()));
    indent_ = Theme::light().space(5);
    gap_ = Theme::light().space(1);
    layOut(entries, mostNames, width);
}

void RunLegend::layOut(std::span<const Entry> entries, qsizetype skippedNames, double width) {
    items_.clear();
    for (Entry entry : entries) {
        entry.names.remove(0, std::min(skippedNames, entry.names.size() - 1));
        append(std::move(entry), width);
    }
    rows_ = items_.back().row + 1;
    rowHeight_ = std::ceil(QFontMetricsF(font_).height()) + 2;
}

void RunLegend::append(Entry entry, double width) {
    const QFontMetricsF metrics(font_);
    const double indent = indentOf(entry);
    QString name = firstFitting(entry.names, font_, width - indent);
    if (name.isEmpty()) name = metrics.elidedText(entry.names.last(), Qt::ElideMiddle, width - indent);
    entry.names = {name};
    const double wide = indent + metrics.horizontalAdvance(name);
    double left = items_.empty() ? 0 : items_.back().right + gap_;
    int row = items_.empty() ? 0 : items_.back().row;
    if (left > 0 && left + wide > width) {
        left = 0;
        ++row;
    }
    items_.push_back({std::move(entry), left, left + wide, row});
}

QStringList RunLegend::texts() const {
    QStringList all;
    for (const Item& item : items_) all << item.entry.names.first();
    return all;
}

void RunLegend::paint(QPainter& painter, QPointF topLeft, const Theme& theme) const {
    painter.setFont(font_);
    const double ascent = QFontMetricsF(painter.font()).ascent();
    for (const Item& item : items_) {
        const QPointF at = topLeft + QPointF(item.left, item.row * rowHeight_);
        const double indent = indentOf(item.entry);
        if (indent > 0)
            item.entry.style.paintSwatch(painter, QRectF(at, QSizeF(indent - theme.space(1) - 1, rowHeight_)),
                                         item.entry.band);
        painter.setPen(indent > 0 ? theme.text : theme.mutedText);
        painter.drawText(at + QPointF(indent, 1 + ascent), item.entry.names.first());
    }
}

}  // namespace rondo::ui
