#pragma once

#include <QPainter>
#include <QPixmap>
#include <QVector>

#include "ui/kit/theme.h"

namespace rondo::ui {

/// How a run is drawn. Slot 0 is solid and has the accent colour, and each of the next thirty has its own
/// pair of colour and dashes.
struct RunStyle {
    QColor colour;
    QVector<qreal> dashes;  ///< in multiples of the line width; empty for a solid line
    double width = 1;

    static constexpr int kColours = 5, kLines = 6;
    static RunStyle current(const Theme& theme);
    /// Grey, for a view whose colours do not stand for runs.
    static RunStyle previous(const Theme& theme);
    static RunStyle of(int slot, const Theme& theme);

    static int colourOf(int slot) { return slot == 0 ? 0 : 1 + (slot - 1) % kColours; }

    /// The run on the screen keeps its colour, but is solid and thicker.
    RunStyle onScreen(const Theme& theme) const { return {colour, {}, current(theme).width}; }
    QPen pen() const;
    /// A sample of the line across `box`; with `band`, also the range of a group of seeds.
    void paintSwatch(QPainter& painter, const QRectF& box, bool band) const;
    QPixmap swatch(const Theme& theme, double ratio, bool band = false) const;
};

}  // namespace rondo::ui
