#include "ui/kit/swatch_row.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/strokes.h"
#include "ui/kit/text_size.h"

namespace rondo::ui {

namespace {

double swatchWidth(const Swatch& swatch, const QFont& font, const Theme& theme) {
    return std::ceil(theme.space(3) + theme.space(1) + 1 + cachedTextWidth(swatch.name, font));
}

void paintSwatchSquare(QPainter& painter, const QRectF& box, const Swatch& swatch, const Theme& theme) {
    if (swatch.look == Swatch::Look::Dashed) {
        const double dash = std::round(box.width() * 0.4), top = std::round(box.center().y()) - 1;
        painter.fillRect(QRectF(box.left(), top, dash, 2), swatch.colour);
        painter.fillRect(QRectF(box.right() - dash, top, dash, 2), swatch.colour);
        return;
    }
    if (swatch.look == Swatch::Look::Outlined) {
        painter.setPen(QPen(swatch.colour, 2));
        painter.setBrush(Qt::NoBrush);
        return painter.drawRoundedRect(box.adjusted(1, 1, -1, -1), 2, 2);
    }
    painter.setPen(Qt::NoPen);
    painter.setBrush(swatch.colour);
    painter.drawRoundedRect(box, 3, 3);
    if (swatch.look == Swatch::Look::Hatched) paintHatch(painter, box, theme.waitHatch, 4);
}

}  // namespace

Swatch phaseSwatch(Phase phase, const QString& name, const Theme& theme) {
    return {name, theme.colourOf(phase), phase == Phase::Wait ? Swatch::Look::Hatched : Swatch::Look::Solid};
}

double swatchRowWidth(std::span<const Swatch> swatches, const Theme& theme) {
    const QFont font = captionFont(theme);
    double width = 0;
    for (const Swatch& swatch : swatches) width += swatchWidth(swatch, font, theme) + theme.space(3);
    return std::max(0.0, width - theme.space(3));
}

void paintSwatchRow(QPainter& painter, const QRectF& row, std::span<const Swatch> swatches,
                    const Theme& theme) {
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(captionFont(theme));
    const QFontMetricsF metrics(painter.font());
    const double side = theme.space(3), baseline = std::round(row.center().y() + metrics.capHeight() / 2);
    double x = std::round(row.left());
    for (const Swatch& swatch : swatches) {
        paintSwatchSquare(painter, {x, std::round(row.center().y() - side / 2), side, side}, swatch, theme);
        painter.setPen(theme.mutedText);
        drawCachedText(painter, QPointF(x + side + theme.space(1) + 1, baseline), swatch.name);
        x += swatchWidth(swatch, painter.font(), theme) + theme.space(3);
    }
    painter.restore();
}

int chartHeadHeight(const Theme& theme) {
    return theme.space(6);
}

void paintChartHead(QPainter& painter, const QRectF& row, const QStringList& headlines,
                    std::span<const Swatch> legend, const Theme& theme) {
    painter.setFont(titleFont(theme));
    const double legendWidth = swatchRowWidth(legend, theme);
    QString headline = firstFitting(headlines, painter.font(), row.width() - legendWidth - theme.space(4));
    if (headline.isEmpty() && !headlines.isEmpty())
        headline = firstFitting(headlines, painter.font(), row.width());
    else if (legendWidth <= row.width())
        paintSwatchRow(painter, row.adjusted(row.width() - legendWidth, 0, 0, 0), legend, theme);
    painter.setPen(theme.text);
    drawCachedText(painter, row, Qt::AlignVCenter, headline);
}

}  // namespace rondo::ui
