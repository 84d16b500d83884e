#pragma once

#include <QWidget>

#include "ui/kit/plot_frame.h"
#include "ui/kit/run_legend.h"
#include "ui/kit/themed.h"
#include "ui/views/charts/load_curves.h"

namespace rondo::ui {

/// Latency against throughput: a curve for each set of kept runs that differ only in their load, with its
/// knee marked, and a ring for the run that is shown. Thread: GUI only.
class KneeView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    KneeView(const RunStore& store, const KeptRuns& kept, QWidget* parent = nullptr);
    /// Puts a button at the right of the title.
    void setButton(QWidget* button);
    const std::vector<LoadCurve>& curves() const { return curves_; }
    /// Where the curves bend upwards, a line each.
    QString words() const;
    QSize sizeHint() const override { return {28 * theme().fontPixels, 12 * theme().fontPixels}; }
    QSize minimumSizeHint() const override { return {12 * theme().fontPixels, 6 * theme().fontPixels}; }

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;

  private:
    PlotFrame frame() const;
    RunLegend legend(double width) const;
    std::optional<LoadCurve::Point> present() const;
    void paintCurve(QPainter& painter, const PlotFrame& frame, const LoadCurve& curve) const;
    void paintKnee(QPainter& painter, const PlotFrame& frame, const LoadCurve& curve, double top) const;
    QString tipAt(QPointF place) const;

    const RunStore& store_;
    const KeptRuns& kept_;
    QWidget* button_ = nullptr;
    std::vector<LoadCurve> curves_;
};

}  // namespace rondo::ui
