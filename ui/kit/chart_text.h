#pragma once

#include <QFont>
#include <QPainter>
#include <QRectF>
#include <QStringList>

#include "ui/kit/theme.h"

namespace rondo::ui {

// The text around a chart. It is never cut off: each function takes complete wordings, longest first, and
// uses the first that fits.

/// Empty if none of the wordings fits into `width`.
QString firstFitting(const QStringList& wordings, const QFont& font, double width);

/// The row above a chart: its title at the left and its current value at the right.
struct ChartHeader {
    QStringList titles;
    QString value = {};
    QStringList details = {};  ///< small text before the value, such as the step that it belongs to
    bool warning = false;      ///< the value is bad news
    bool hasMenu = false;      ///< an arrow follows the title

    static double heightIn(const Theme& theme);
    void paint(QPainter& painter, const QRectF& row, const Theme& theme) const;
};

/// Muted, wrapped text in the middle of `box`, where a chart has nothing to show.
void paintPlaceholder(QPainter& painter, const QRectF& box, const QStringList& wordings, const Theme& theme);

/// A well in the place of a plot that has no data yet, with the reason.
void paintEmptyPlot(QPainter& painter, const QRectF& box, const QString& reason, const Theme& theme);

/// The height of `text` when it is wrapped to `width`.
double wrappedHeight(const QString& text, const QFont& font, double width);

}  // namespace rondo::ui
