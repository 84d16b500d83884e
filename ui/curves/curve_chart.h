#pragma once

#include <QPainter>
#include <QStringList>
#include <span>

#include "ui/curves/plotted_run.h"
#include "ui/draw/plot_frame.h"

namespace rondo::ui {

/// One plot of one quantity: its place, its axes and how runs are drawn in it.
struct CurveChart {
    using Runs = std::span<const PlottedRun* const>;

    Quantity quantity = Quantity::Loss;
    QRectF header = {};
    PlotFrame frame = {};
    bool labelsX = true;

    /// Chooses the y axis. The loss axis follows the runs that stay within bounds, and clips the others.
    void fitY(Runs runs, bool logarithmic);
    /// The width that its y labels need.
    double gutter(const Theme& theme) const;

    QStringList titles() const;
    QString valueText(double value) const;

    void paintAxes(QPainter& painter, Along along, const Theme& theme) const;
    /// `emphasised`: with the unsmoothed values behind it and a dot at its end.
    void paintRun(QPainter& painter, const PlottedRun& run, bool emphasised, const Theme& theme) const;
    /// Marks the runs that leave the plot, in the row above it.
    void paintFlags(QPainter& painter, Runs runs, const Theme& theme) const;

  private:
    QString tickText(double value, double step) const;
    std::vector<QPolygonF> strokesOf(const std::vector<CurveXY>& line) const;
};

}  // namespace rondo::ui
