#pragma once

#include <QFont>
#include <QSizeF>
#include <QString>

// QFontMetricsF's measurements, cached. Shaping text is the largest cost of a frame, and most frames repeat
// the texts of the one before.
namespace rondo::ui {

/// The horizontal advance of one line.
double cachedTextWidth(const QString& text, const QFont& font);
/// The text may have several lines.
QSizeF cachedTextSize(const QString& text, const QFont& font);

}  // namespace rondo::ui
