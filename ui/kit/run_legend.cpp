#include "ui/kit/run_legend.h"

#include <QFontMetricsF>
#include <cmath>
#include <utility>

#include "ui/kit/chart_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

double legendIndent(const RunLegend::Entry& entry, const Theme& theme) {
    return entry.style.colour.isValid() ? theme.space(7) : 0;
}

}  // namespace

RunLegend::RunLegend(std::span<const Entry> entries, double width, int maxRows, const Theme& theme)
    : rowHeight_(std::ceil(QFontMetricsF(captionFont(theme)).height()) + 2) {
    for (std::size_t named = entries.size(); named > 0; --named) {
        items_.clear();
        for (const Entry& entry : entries.first(named)) append(entry, width, theme);
        if (named < entries.size())
            append({{tr("and %1 more").arg(entries.size() - named)}, {}}, width, theme);
        rows_ = items_.back().row + 1;
        if (rows_ <= maxRows) break;
    }
}

void RunLegend::append(Entry entry, double width, const Theme& theme) {
    const QFont font = captionFont(theme);
    const QFontMetricsF metrics(font);
    const double indent = legendIndent(entry, theme);
    QString name = firstFitting(entry.names, font, width - indent);
    if (name.isEmpty()) name = metrics.elidedText(entry.names.last(), Qt::ElideMiddle, width - indent);
    entry.names = {name};
    const double wide = indent + metrics.horizontalAdvance(name);
    double left = items_.empty() ? 0 : items_.back().right + theme.space(3);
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
    painter.setFont(captionFont(theme));
    const double ascent = QFontMetricsF(painter.font()).ascent();
    for (const Item& item : items_) {
        const QPointF at = topLeft + QPointF(item.left, item.row * rowHeight_);
        const double indent = legendIndent(item.entry, theme);
        if (indent > 0)
            item.entry.style.paintSwatch(painter, QRectF(at, QSizeF(indent - theme.space(1) - 1, rowHeight_)),
                                         item.entry.band);
        painter.setPen(indent > 0 ? theme.text : theme.mutedText);
        painter.drawText(at + QPointF(indent, 1 + ascent), item.entry.names.first());
    }
}

}  // namespace rondo::ui
