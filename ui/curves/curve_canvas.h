#pragma once

#include <QPixmap>
#include <QWidget>
#include <memory>
#include <optional>
#include <vector>

#include "ui/curves/curve_chart.h"
#include "ui/curves/run_legend.h"
#include "ui/draw/chart_text.h"
#include "ui/store/focus.h"

namespace rondo::ui {

/// The plots of CurvePlot and their legend, without its controls. A frame costs in proportion to its pixels:
/// curves are thinned, and the compared runs are redrawn only when an axis changes. Thread: GUI only.
class CurveCanvas final : public QWidget {
    Q_OBJECT
  public:
    struct Settings {
        PlotOptions options;
        bool logarithmic = false;
        bool shapeOnly = false;  ///< the model does not learn, so progress is plotted instead
        QString axisTitle;       ///< written below the plots, if no control names the axis
    };
    /// Everything that is drawn, laid out for the present size.
    struct Scene {
        PlottedRun current;
        std::vector<PlottedRun> compared;
        std::vector<CurveChart> charts;
        RunLegend legend;
        QPointF legendAt;
        QRectF note, axisTitle;
    };

    CurveCanvas(const RunStore& store, Focus& focus, QWidget* parent);
    void setTheme(const Theme& theme);
    void setSettings(const Settings& settings);
    /// `kept` must outlive the canvas.
    void setKept(const KeptRuns& kept);

    const Scene& scene() const;
    /// The title and the current run's value, at the time cursor if there is one.
    ChartHeader headerOf(const CurveChart& chart) const;
    /// The tooltip of the faults at a point.
    QString tipAt(QPointF point) const;

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;
    bool event(QEvent* event) override;

  private:
    void onChanged(const RunStore::Changes& changes);
    void invalidate(bool compared);
    /// The current run first.
    std::vector<const PlottedRun*> allRuns() const;
    std::vector<Quantity> wantedQuantities() const;
    double rightEnd() const;
    void layOut() const;
    QRectF layOutFooter(QRectF space) const;
    void layOutCharts(const QRectF& space) const;

    void paintBackground(QPainter& painter) const;
    void paintCachedBackground(QPainter& painter);
    void paintForeground(QPainter& painter, const CurveChart& chart) const;
    void paintFooter(QPainter& painter) const;
    QStringList shapeOnlyNote() const;
    QString summary() const;

    double xOfStep(std::size_t index) const;
    double xOfMoment(double seconds) const;
    double momentAt(double x) const;

    const RunStore& store_;
    Focus& focus_;
    const KeptRuns* kept_ = nullptr;
    Theme theme_ = Theme::light();
    Settings settings_;
    std::unique_ptr<RunCurves> curves_;
    mutable Scene scene_;
    mutable bool currentIsStale_ = true, comparedAreStale_ = true;
    mutable QSize laidOutFor_;
    QPixmap background_;
    std::vector<double> backgroundAxes_;  ///< the geometry that `background_` was drawn for
};

}  // namespace rondo::ui
