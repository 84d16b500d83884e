#pragma once

#include <QWidget>
#include <functional>
#include <optional>
#include <vector>

#include "ui/kit/plot_frame.h"
#include "ui/kit/run_legend.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"

namespace rondo::ui {

struct AxisSpec {
    QString title;
    std::function<QString(double)> format;
    bool logarithmic = false;        ///< otherwise a y axis starts at 0
    std::optional<double> end = {};  ///< of a linear y axis; otherwise it ends above the largest value
};

struct ChartSeries {
    QString name;
    std::vector<double> values;               ///< one for each x; missing and non-finite values are gaps
    bool theory = false;                      ///< dashed, and without markers
    std::optional<int> slot = {};             ///< draws it in the style of that run
    std::vector<double> low = {}, high = {};  ///< a band around the values, if they have one
};

/// Everything that a LineChart shows.
struct ChartSpec {
    AxisSpec x, y;
    std::vector<double> xs;  ///< ascending; a few get markers and are also the ticks
    std::vector<ChartSeries> series;
    QString placeholder = {};  ///< shown while there is no value
    bool hasLegend = true;
};

/// A chart of a few short series, with its scales, legend, tooltip and table. Thread: GUI only.
class LineChart : public Themed<QWidget> {
    Q_OBJECT
  public:
    using Themed::Themed;
    void present(ChartSpec spec);
    const ChartSpec& spec() const { return spec_; }
    /// The values of all series at the x that is nearest to this pixel.
    virtual QString tipAt(QPointF point) const;
    Sheet sheet() const;

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;
    /// Empty if no series has a value.
    std::optional<PlotFrame> frame() const;
    std::size_t nearestIndex(const PlotFrame& plot, double pixel) const;

  private:
    std::optional<double> valueAt(const ChartSeries& series, std::size_t index) const;
    RunStyle styleOf(const ChartSeries& series) const;
    RunLegend legend() const;
    bool isDense() const;
    void paintXAxis(QPainter& painter, const PlotFrame& plot) const;
    void paintBand(QPainter& painter, const PlotFrame& plot, const ChartSeries& series) const;
    void paintSeries(QPainter& painter, const PlotFrame& plot, const ChartSeries& series) const;

    ChartSpec spec_;
};

}  // namespace rondo::ui
