#pragma once

#include <QFont>
#include <QPainter>
#include <QSizeF>
#include <QString>

// Measuring and drawing text, with a cache. Shaping text is the largest cost of a frame, and most frames
// repeat the texts of the one before.
namespace rondo::ui {

/// The horizontal advance of one line.
double cachedTextWidth(const QString& text, const QFont& font);
/// The text may have several lines.
QSizeF cachedTextSize(const QString& text, const QFont& font);
/// The same with words wrapped at `width`.
QSizeF cachedTextSize(const QString& text, const QFont& font, double width);
/// QPainter::drawText() for a text that fits `box`. `flags` are an alignment and Qt::TextWordWrap.
void drawCachedText(QPainter& painter, const QRectF& box, int flags, const QString& text);
/// The same for one line that begins at a point of its baseline.
void drawCachedText(QPainter& painter, QPointF start, const QString& text);

}  // namespace rondo::ui
