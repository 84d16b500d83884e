#pragma once

#include "ui/kit/line_chart.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

/// A chart over the course of a run, with a linear x axis.
struct RunChartSpec {
    ChartSpec chart;
    std::vector<double> ends = {};  ///< for each x, the run time at which its interval ends
};

/// The time of each step beside its prediction. In a long run, a point is the mean of several steps.
RunChartSpec stepTimeChart(const RunStore& store);
/// The traffic of the busiest link, beside its capacity.
RunChartSpec bandwidthChart(const RunStore& store);

/// A LineChart that follows a run, marks its faults, and shares the time cursor. Thread: GUI only.
class RunChart final : public LineChart {
    Q_OBJECT
  public:
    using Describe = RunChartSpec (*)(const RunStore&);
    RunChart(const RunStore& store, Focus& focus, Describe describe);
    QString tipAt(QPointF point) const override;

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;

  private:
    /// Maps a run time to the pixel of the point that covers it.
    std::function<double(double)> timeScale(const PlotFrame& plot) const;

    const RunStore& store_;
    Focus& focus_;
    std::vector<double> ends_;
};

}  // namespace rondo::ui
