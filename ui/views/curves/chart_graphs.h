#pragma once

#include <vector>

#include "ui/views/curves/curve_chart.h"
#include "ui/views/curves/custom_plot.h"

namespace rondo::ui {

/// The axes and graphs with which QCustomPlot draws one CurveChart. The current run has the plot's buffered
/// "main" layer to itself, so that a new step does not redraw the compared runs. Thread: GUI only.
class ChartGraphs final {
  public:
    /// `plot` must outlive this object.
    ChartGraphs(QCustomPlot& plot, const CurveChart& chart, Along along, const Theme& theme);
    ~ChartGraphs();
    ChartGraphs(const ChartGraphs&) = delete;
    ChartGraphs& operator=(const ChartGraphs&) = delete;

    /// With `isDetailed`, the plot of the test loss also has the run's training loss.
    void addCompared(const PlottedRun& run, bool isDetailed);
    void setCurrent(const PlottedRun& run);

  private:
    void styleAxis(QCPAxis& axis, const Theme& theme) const;
    QCPGraph* addGraph(const QString& layer);
    void fill(QCPGraph& graph, const std::vector<CurveXY>& line, const QPen& pen) const;

    QCustomPlot& plot_;
    CurveQuantity quantity_;
    bool showsRaw_;
    QCPAxisRect* rect_;
    std::vector<QCPGraph*> graphs_;  ///< owned by the plot
    QColor referenceColour_;
    std::vector<QCPGraph*> thin_;  ///< of the current run, behind its line
    QCPGraph* line_ = nullptr;
};

}  // namespace rondo::ui
