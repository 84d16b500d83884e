#pragma once

#include <QPainter>
#include <QPixmap>
#include <QVector>

#include "ui/kit/theme.h"

namespace rondo::ui {

/// How a run is drawn. The current run is solid, the previous one grey and dashed, and each of thirty kept
/// runs has its own pair of colour and dashes.
struct RunStyle {
    QColor colour;
    QVector<qreal> dashes;  ///< in multiples of the line width; empty for a solid line
    double width = 1;

    static constexpr int kColours = 5, kLines = 6;
    /// The slots that of() takes for the two runs that need not be kept to be drawn.
    static constexpr int kCurrentSlot = -2, kPreviousSlot = -3;
    static RunStyle current(const Theme& theme);
    static RunStyle previous(const Theme& theme);
    static RunStyle of(int slot, const Theme& theme);

    QPen pen() const;
    /// A sample of the line across `box`; with `band`, also the range of a group of seeds.
    void paintSwatch(QPainter& painter, const QRectF& box, bool band) const;
    QPixmap swatch(const Theme& theme, double ratio, bool band = false) const;
};

}  // namespace rondo::ui
