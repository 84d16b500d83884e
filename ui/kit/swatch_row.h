#pragma once

#include <QPainter>
#include <QStringList>
#include <span>

#include "ui/kit/theme.h"

namespace rondo::ui {

/// An entry of a legend: a small coloured square and its name.
struct Swatch {
    enum class Look { Solid, Hatched, Dashed, Outlined };
    QString name;
    QColor colour;
    Look look = Look::Solid;
};
Swatch phaseSwatch(Phase phase, const QString& name, const Theme& theme);

double swatchRowWidth(std::span<const Swatch> swatches, const Theme& theme);
/// Paints the swatches side by side in the caption font, from the left edge of `row`.
void paintSwatchRow(QPainter& painter, const QRectF& row, std::span<const Swatch> swatches,
                    const Theme& theme);

/// The height of the line above a chart.
int chartHeadHeight(const Theme& theme);
/// Paints that line: the legend at the right, and at the left the first of `headlines` that fits beside it.
/// The legend is left out if even the last headline needs its space.
void paintChartHead(QPainter& painter, const QRectF& row, const QStringList& headlines,
                    std::span<const Swatch> legend, const Theme& theme);

}  // namespace rondo::ui
