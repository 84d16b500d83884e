#include "ui/kit/chart_text.h"

#include <QFontMetricsF>
#include <cmath>

#include "ui/kit/text_size.h"

namespace rondo::ui {

namespace {

QFont headerValueFont(const Theme& theme) {
    return fontOf(theme, TextStyle::Heading);
}

}  // namespace

QString firstFitting(const QStringList& wordings, const QFont& font, double width) {
    for (const QString& wording : wordings)
        if (cachedTextWidth(wording, font) <= width) return wording;
    return {};
}

double ChartHeader::heightIn(const Theme& theme) {
    return std::ceil(QFontMetricsF(headerValueFont(theme)).height()) + 1;
}

void ChartHeader::paint(QPainter& painter, const QRectF& row, const Theme& theme) const {
    const double baseline = row.top() + std::round(QFontMetricsF(headerValueFont(theme)).ascent());
    const double gap = theme.space(2);
    double left = row.left(), right = row.right();
    const auto write = [&](const QStringList& wordings, TextStyle style, const QColor& colour, bool atLeft) {
        painter.setFont(fontOf(theme, style));
        const QString text = firstFitting(wordings, painter.font(), right - left);
        if (text.isEmpty()) return;
        const double width = cachedTextWidth(text, painter.font());
        painter.setPen(colour);
        drawCachedText(painter, QPointF(atLeft ? left : right - width, baseline), text);
        atLeft ? left += width + gap : right -= width + gap;
    };
    write({value}, TextStyle::Heading, warning ? theme.faultText : theme.text, false);
    const double arrow = hasMenu ? theme.space(2) : 0;
    right -= arrow;
    write(titles, TextStyle::Title, theme.text, true);
    right += arrow;
    if (hasMenu) {
        const QPointF corner(left - gap / 2, baseline - 0.8 * arrow);
        painter.save();
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme.mutedText);
        painter.drawPolygon(
            QPolygonF({corner, corner + QPointF(arrow, 0), corner + QPointF(arrow / 2, 0.6 * arrow)}));
        painter.restore();
        left += arrow;
    }
    write(details, TextStyle::Caption, theme.mutedText, false);
}

void paintPlaceholder(QPainter& painter, const QRectF& box, const QStringList& wordings, const Theme& theme) {
    painter.setFont(captionFont(theme));
    painter.setPen(theme.mutedText);
    for (const QString& wording : wordings) {
        const QSizeF needed = cachedTextSize(wording, painter.font(), box.width());
        if (needed.width() > box.width() || needed.height() > box.height()) continue;
        return drawCachedText(painter, box, Qt::AlignCenter | Qt::TextWordWrap, wording);
    }
}

void paintEmptyPlot(QPainter& painter, const QRectF& box, const QString& reason, const Theme& theme) {
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme.raised);
    painter.drawRoundedRect(box, kControlRadius, kControlRadius);
    paintPlaceholder(painter, box.adjusted(theme.space(3), 0, -theme.space(3), 0), {reason}, theme);
    painter.restore();
}

double wrappedHeight(const QString& text, const QFont& font, double width) {
    return std::ceil(cachedTextSize(text, font, width).height());
}

}  // namespace rondo::ui
