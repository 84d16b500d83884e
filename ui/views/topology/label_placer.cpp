#include "ui/views/topology/label_placer.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/text_size.h"

namespace rondo::ui {

namespace {

constexpr double kLabelGap = 4;

bool standsOnPlate(LabelTone tone) {
    return tone == LabelTone::Pill || tone == LabelTone::Alert;
}

QFont fontOfTone(const Theme& theme, LabelTone tone) {
    if (tone == LabelTone::Figure) return fontOf(theme, TextStyle::Heading);
    QFont font = tone == LabelTone::Strong ? titleFont(theme) : captionFont(theme);
    if (tone == LabelTone::Alert) font.setWeight(QFont::DemiBold);
    return font;
}

bool lineCrossesBox(const QLineF& line, const QRectF& box) {
    if (std::max(line.x1(), line.x2()) < box.left() || std::min(line.x1(), line.x2()) > box.right() ||
        std::max(line.y1(), line.y2()) < box.top() || std::min(line.y1(), line.y2()) > box.bottom())
        return false;
    // The bounding boxes overlap, so the line misses only if all corners lie on one side of it.
    int onLeft = 0;
    for (const QPointF corner : {box.topLeft(), box.topRight(), box.bottomLeft(), box.bottomRight()})
        onLeft += line.dx() * (corner.y() - line.y1()) > line.dy() * (corner.x() - line.x1());
    return onLeft > 0 && onLeft < 4;
}

QRectF boxOnSide(const QRectF& anchor, QSizeF size, LabelSide side) {
    const double dx = (anchor.width() + size.width()) / 2 + 1.5 * kLabelGap;
    const double dy = (anchor.height() + size.height()) / 2 + kLabelGap;
    const QPointF offset = side == LabelSide::Below   ? QPointF(0, dy)
                           : side == LabelSide::Above ? QPointF(0, -dy)
                           : side == LabelSide::Right ? QPointF(dx, 0)
                           : side == LabelSide::Left  ? QPointF(-dx, 0)
                                                      : QPointF();
    return boxAround(anchor.center() + offset, size.width(), size.height());
}

}  // namespace

void LabelPlacer::reserve(const DiagramLink& link) {
    const int pieces = link.bow.isNull() ? 1 : 4;
    for (int i = 0; i < pieces; ++i)
        lines_.emplace_back(link.at(1.0 * i / pieces), link.at((i + 1.0) / pieces));
}

bool LabelPlacer::isFree(const QRectF& box, bool hasPlate) const {
    const QRectF padded = box.adjusted(-2, -1, 2, 1);
    return bounds_.contains(box) &&
           std::ranges::none_of(taken_, [&](const QRectF& other) { return other.intersects(padded); }) &&
           (hasPlate ||
            std::ranges::none_of(lines_, [&](const QLineF& line) { return lineCrossesBox(line, padded); }));
}

bool LabelPlacer::hasLabelAt(QPointF point) const {
    return std::ranges::any_of(labels_, [point](const QRectF& box) { return box.contains(point); });
}

QSizeF LabelPlacer::sizeOf(const Theme& theme, const QString& text, LabelTone tone) {
    const QSizeF size = cachedTextSize(text, fontOfTone(theme, tone));
    const QSizeF padding = standsOnPlate(tone) ? QSizeF(theme.space(4), theme.space(1) + 1) : QSizeF(2, 0);
    return QSizeF(std::ceil(size.width()), std::ceil(size.height())) + padding;
}

QRectF LabelPlacer::paintAt(QPainter& painter, const Theme& theme, const QRectF& box, const QString& text,
                            LabelTone tone) {
    reserve(box);
    labels_.push_back(box);
    const bool alert = tone == LabelTone::Alert;
    if (standsOnPlate(tone)) {
        const double radius = std::min(box.height() / 2, 0.8 * theme.fontPixels);
        painter.setPen(Qt::NoPen);
        painter.setBrush(alert ? theme.faultSoft : theme.raised);
        painter.drawRoundedRect(box, radius, radius);
    }
    painter.setFont(fontOfTone(theme, tone));
    painter.setPen(alert ? theme.faultText : tone == LabelTone::Muted ? theme.mutedText : theme.text);
    drawCachedText(painter, box, Qt::AlignCenter, text);
    return box;
}

std::optional<QRectF> LabelPlacer::paint(QPainter& painter, const Theme& theme, const DiagramLabel& label) {
    if (bounds_.isEmpty()) return std::nullopt;
    for (const QString& text : label.wordings) {
        if (text.isEmpty()) continue;
        const QSizeF size = sizeOf(theme, text, label.tone);
        if (size.width() > label.maxWidth) continue;
        // A plate may cover lines, but only if there is no other place.
        for (const bool coversLines : {false, standsOnPlate(label.tone)})
            for (const LabelSide side : label.sides) {
                QRectF box = boxOnSide(label.anchor, size, side);
                if (side == LabelSide::Below || side == LabelSide::Above)
                    box.moveLeft(
                        std::max(bounds_.left(), std::min(box.left(), bounds_.right() - box.width() - 0.5)));
                if (isFree(box, coversLines)) return paintAt(painter, theme, box, text, label.tone);
            }
    }
    return std::nullopt;
}

std::optional<QRectF> LabelPlacer::paintBeside(QPainter& painter, const Theme& theme, const DiagramLink& link,
                                               const QStringList& wordings, LabelTone tone) {
    const double length = distanceBetween(link.from, link.to);
    if (bounds_.isEmpty() || length == 0) return std::nullopt;
    QPointF normal = QPointF(link.to.y() - link.from.y(), link.from.x() - link.to.x()) / length;
    if (QPointF::dotProduct(normal, link.at(0.5) - bounds_.center()) < 0) normal = -normal;  // outwards first
    const auto isNearest = [&](const QRectF& box, double offset) {
        return std::ranges::none_of(lines_, [&](const QLineF& line) {
            return distanceToSegment(box.center(), line.p1(), line.p2()) < 0.85 * std::abs(offset);
        });
    };
    // Where a label beside the link would be nearer to another one, a plate goes onto the link itself.
    for (const bool coversLines : {false, true}) {
        for (const QString& text : wordings) {
            const QSizeF size = sizeOf(theme, text, tone);
            const double away =
                2 * kLabelGap +
                (std::abs(normal.x()) * size.width() + std::abs(normal.y()) * size.height()) / 2;
            for (const double offset : {coversLines ? 0 : away, away, -away, 1.6 * away, -1.6 * away})
                for (const double along : {0.5, 0.35, 0.65, 0.2, 0.8}) {
                    const QRectF box =
                        boxAround(link.at(along) + normal * offset, size.width(), size.height());
                    if (isFree(box, coversLines) && isNearest(box, offset))
                        return paintAt(painter, theme, box, text, tone);
                }
        }
        if (!standsOnPlate(tone)) break;
    }
    return std::nullopt;
}

std::optional<QRectF> LabelPlacer::paintInCorner(QPainter& painter, const Theme& theme,
                                                 const QStringList& wordings, LabelTone tone) {
    if (bounds_.isEmpty()) return std::nullopt;
    for (const QString& text : wordings) {
        const QSizeF size = sizeOf(theme, text, tone);
        const double dx = size.width() / 2 + kLabelGap, dy = size.height() / 2 + kLabelGap;
        const QRectF centres = bounds_.adjusted(dx, dy, -dx, -dy);
        for (const QPointF centre :
             {centres.topLeft(), centres.topRight(), centres.bottomLeft(), centres.bottomRight()})
            if (const QRectF box = boxAround(centre, size.width(), size.height()); isFree(box, false))
                return paintAt(painter, theme, box, text, tone);
    }
    return std::nullopt;
}

double paintFittingText(QPainter& painter, const QRectF& box, const QStringList& wordings,
                        Qt::Alignment alignment) {
    for (const QString& text : wordings) {
        const QSizeF size = cachedTextSize(text, painter.font());
        if (text.isEmpty() || size.width() + 1 > box.width() || size.height() > box.height()) continue;
        drawCachedText(painter, box, static_cast<int>(alignment), text);
        return size.width();
    }
    return 0;
}

}  // namespace rondo::ui
