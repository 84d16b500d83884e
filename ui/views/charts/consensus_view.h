#pragma once

#include <QWidget>
#include <optional>
#include <span>
#include <vector>

#include "ui/kit/plot_frame.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

class KeptRuns;

/// The consensus distance: how far the workers' weights are from their mean at every evaluation, on a
/// logarithmic axis, beside how fast the graph of their links should make them agree. For runs in which
/// workers have weights of their own. For local SGD it shows their drift (drift_plot.h). Thread: GUI only.
class ConsensusView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    ConsensusView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    /// Also draws the previous run; `kept` must outlive the view.
    void setKept(const KeptRuns& kept);
    QSize sizeHint() const override { return {380, 150}; }
    QSize minimumSizeHint() const override { return {260, 110}; }

    /// Runs with these settings measure a consensus distance.
    static bool concerns(const RunSpec& spec);
    /// What the second eigenvalue of the mixing matrix means; empty without one.
    static QString words(std::optional<double> secondEigenvalue);

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;

  private:
    std::optional<double> secondEigenvalue() const;
    std::span<const ConsensusMeasured> previous() const;
    void paintPrevious(QPainter& painter, const PlotFrame& frame) const;
    PlotFrame frame() const;  ///< y: powers of ten
    double yOf(const PlotFrame& frame, double distance) const;
    void paintHead(QPainter& painter) const;
    void paintCurve(QPainter& painter, const PlotFrame& frame) const;
    void paintCursor(QPainter& painter, const PlotFrame& frame) const;
    void paintEmpty(QPainter& painter) const;

    const RunStore& store_;
    const KeptRuns* kept_ = nullptr;
    Focus& focus_;
    QStringList previousNames_;
};

}  // namespace rondo::ui
