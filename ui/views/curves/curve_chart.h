#pragma once

#include <QPainter>
#include <QStringList>
#include <span>

#include "ui/kit/plot_frame.h"
#include "ui/views/curves/plotted_run.h"

namespace rondo::ui {

/// One plot of one quantity: its place, its ranges and its labels. ChartGraphs draws its axes and curves.
struct CurveChart {
    using Runs = std::span<const PlottedRun* const>;

    CurveQuantity quantity = CurveQuantity::Loss;
    QRectF header = {};
    PlotFrame frame = {};
    bool labelsX = true;

    bool showsLoss() const { return infoOf(quantity).unit == CurveUnit::Loss; }
    bool covers(double x) const { return x >= frame.xLow && x <= frame.xHigh; }
    /// The row between the header and the plot, for a note or for flags.
    QRectF noteRow() const { return {header.bottomLeft(), QPointF(header.right(), frame.area.top() - 1)}; }

    /// Chooses the y axis for the points within the x axis. The loss axis follows the runs that stay within
    /// bounds, and clips the others.
    void fitY(Runs runs, bool logarithmic);
    /// The width that its y labels need.
    double gutter(const Theme& theme) const;

    static QString xTickText(double value, double step, Along along);
    QString yTickText(double value, double step) const;

    /// A dot at the latest value of a run.
    void paintEnd(QPainter& painter, const PlottedRun& run) const;
    /// Marks the runs that leave the plot, in the row above it.
    void paintFlags(QPainter& painter, Runs runs, const Theme& theme) const;
};

}  // namespace rondo::ui
