#pragma once

#include <QTimer>
#include <array>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "ui/kit/chart_text.h"
#include "ui/kit/run_legend.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/views/curves/chart_graphs.h"
#include "ui/views/curves/curve_chart.h"
#include "ui/views/curves/custom_plot.h"
#include "ui/views/curves/metrics_feed.h"
#include "ui/views/curves/plot_choice.h"

class QAbstractButton;
class QAction;
class QPushButton;

namespace rondo::ui {

/// The plots of CurvePlot and their legend, without its controls. A frame costs in proportion to its pixels:
/// curves are thinned, and the compared runs are redrawn only when an axis changes. Thread: GUI only.
class CurveCanvas final : public Themed<QCustomPlot> {
    Q_OBJECT
  public:
    struct Settings {
        PlotOptions options;
        bool logarithmic = false;
        QString axisTitle;         ///< written below the plots, if no control names the axis
        bool isPreparing = false;  ///< a run is about to begin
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
    ~CurveCanvas() override;
    void setSettings(const Settings& settings);
    /// `kept` must outlive the canvas.
    void setKept(const KeptRuns& kept);
    /// Offers the action at the time cursor, and lets a click select a step. It must outlive the canvas.
    void setBranchAction(QAction& branch);

    void setPreview(const ResolvedRun& next);
    void setShowsPredictions(bool on) { metrics_.setShowsPredictions(on); }
    /// Replaces the usual plots, unless the list is empty.
    void setPlots(std::vector<CurveQuantity> plots);
    void reveal(CurveQuantity quantity);
    /// Undoes the user's choice of plots and the zoom.
    void reset();
    /// Shows the plots that `shown` shows, however little room they get.
    void mirror(const CurveCanvas& shown);
    /// Shows one plot without the values in its title and without the cursor, as a figure for a paper.
    void showAlone(CurveQuantity quantity);
    /// The plot that the user has asked for last, or else that of one of these metrics, or else the first
    /// one.
    CurveQuantity mainPlot(std::span<const Metric> preferred) const;
    /// The plots that these runs can have.
    std::vector<CurveQuantity> offeredPlots() const;

    /// The settings of the current run, or else of the next one.
    const RunSpec& shownSpec() const;
    const RunCurves& curves() const { return *curves_; }
    const Scene& scene() const;
    /// The title, the current run's value and a note on it, at the time cursor if there is one.
    ChartHeader headerOf(const CurveChart& chart) const;
    /// "Step time: 12 ms (theory 11.5 ms)" for each plot, and then the flags and the legend.
    QString summary() const;
    /// Every run's value at a point, and the faults there.
    QString tipAt(QPointF point) const;

  protected:
    void themeChanged() override;
    void updateLayout() override;
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;
    void leaveEvent(QEvent* event) override;
    bool event(QEvent* event) override;

  private:
    void onChanged(const RunStore::Changes& changes);
    void invalidate(bool compared);
    /// The current run first.
    std::vector<const PlottedRun*> allRuns() const;
    PlotChoice::Runs plottedRuns() const;
    bool isExported() const;
    double rightEnd() const;
    /// Places the legend and the notes at the bottom of `space`, and returns what is left.
    QRectF layOutFooter(QRectF space) const;
    void layOutCharts(const QRectF& space, const std::vector<CurveQuantity>& quantities, int columns) const;

    const CurveChart* chartAt(QPointF point) const;
    /// Null if the plot's value comes from its curve, and not from the verdict.
    const HeadlineMetric* figureOf(CurveQuantity quantity) const;
    std::optional<double> currentValue(CurveQuantity quantity) const;
    QStringList notesOf(const CurveChart& chart) const;
    QStringList valuesAt(const CurveChart& chart, double x) const;
    void makeTitleButtons();
    void placeTitleButtons();
    void openPlotMenu(std::size_t index);

    std::vector<double> geometryOfCharts() const;
    bool updateGraphs();  ///< true if more than the current run has changed
    void redraw();
    void redrawOverlay();
    void paintOverlay(QPainter& painter) const;
    void paintForeground(QPainter& painter, const CurveChart& chart) const;
    /// Where a watched job paused, and why. The longest comes first.
    std::vector<PlottedRun::Flag> pauseFlags() const;
    void paintPauses(QPainter& painter, const CurveChart& chart) const;
    void paintFooter(QPainter& painter) const;
    QStringList shapeOnlyNote() const;
    QString whyEmpty(const CurveChart& chart) const;

    std::optional<std::size_t> selectedIndex() const;
    /// The plot with the branch button and the label of the common steps.
    const CurveChart& chartOfForks() const;
    void placeBranchButton();
    void paintForks(QPainter& painter, const CurveChart& chart) const;
    void paintPastLabel(QPainter& painter, const QRectF& past, int steps) const;

    double xOfStep(std::size_t index) const;
    double xOfMoment(double seconds) const;
    double momentAt(double x) const;

    const RunStore& store_;
    Focus& focus_;
    const KeptRuns* kept_ = nullptr;
    QPushButton* branchButton_ = nullptr;
    std::array<QAbstractButton*, PlotChoice::kMaxPlots> titleButtons_ = {};
    Settings settings_;
    PlotChoice choice_;
    bool keepsAllPlots_ = false, showsReadouts_ = true;
    std::optional<std::pair<double, double>> zoom_;  ///< the range of the x axis
    MetricsFeed metrics_;
    std::unique_ptr<RunCurves> curves_;
    mutable Scene scene_;
    mutable bool currentIsStale_ = true, comparedAreStale_ = true;
    mutable QSize laidOutFor_;
    std::vector<std::unique_ptr<ChartGraphs>> graphs_;
    std::vector<double> graphsGeometry_;  ///< that `graphs_` were made for; empty if they must be made again
    bool pixelsAreStale_ = true;
    bool layersAreStale_ = false;  ///< an export has made new graphs, which the cached layers lack
    QTimer redraw_;                ///< joins the changes of one turn of the event loop
};

}  // namespace rondo::ui
