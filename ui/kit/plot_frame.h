#pragma once

#include <QFontMetricsF>
#include <QPainter>
#include <QRectF>
#include <QString>
#include <functional>
#include <utility>
#include <vector>

#include "engine/base/ticks.h"
#include "ui/kit/theme.h"

namespace rondo::ui {

/// Ticks of a logarithmic axis, about `most`: 1, 2 and 5 times powers of ten if they fit, else powers of ten,
/// else every second one, and so on. Empty unless 0 < low < high.
std::vector<double> logTicks(double low, double high, int most);

/// Fills a chart's background and writes its title, or only the part before a colon if it is too long. Leaves
/// the painter set up for muted captions.
void paintTitle(QPainter& painter, const QRect& view, const QString& title, const Theme& theme);

/// A plot area with an x and a y axis: maps values to pixels and back, and draws grid lines and tick labels.
struct PlotFrame {
    QRectF area;
    double xLow = 0, xHigh = 1, yLow = 0, yHigh = 1;  ///< high > low
    /// The value is a power of ten: ticks lie at 1, 2 and 5 times these powers.
    bool yIsPower = false, xIsPower = false;

    double xOf(double value) const { return area.left() + (value - xLow) / (xHigh - xLow) * area.width(); }
    double yOf(double value) const { return area.bottom() - (value - yLow) / (yHigh - yLow) * area.height(); }
    double xAt(double pixel) const { return xLow + (pixel - area.left()) / area.width() * (xHigh - xLow); }

    /// The largest plot area inside `outer` that leaves space for tick labels at the left and below.
    static QRectF areaWithin(QRectF outer, const Theme& theme, double gutter);

    using Words = std::function<QString(double value, double step)>;
    /// The tick labels along x, as many as fit side by side.
    std::vector<std::pair<double, QString>> xTexts(const QFontMetricsF& metrics, const Words& words) const;
    void paintAxes(QPainter& painter, const Theme& theme, const Words& xWords, const Words& yWords) const;

  private:
    /// Left edge of a tick label: centred below its tick, but moved inside at the ends.
    double leftOf(double value, double width) const;
};

}  // namespace rondo::ui
