#pragma once

#include <QWidget>
#include <optional>
#include <span>
#include <vector>

#include "ui/kit/chart_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/kit/run_legend.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

class KeptRuns;

/// A serving run over time: latency, queue length and, if their number changes, the replicas. It takes the
/// place of the loss and accuracy plots. Thread: GUI only.
class LoadView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    LoadView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    /// Also draws the previous run; `kept` must outlive the view.
    void setKept(const KeptRuns& kept);
    void setPreparing(bool on);
    /// A row for each stretch of the run.
    Sheet sheet() const;
    QSize sizeHint() const override { return {theme().space(85), theme().space(85)}; }
    QSize minimumSizeHint() const override { return {12 * theme().fontPixels, 140}; }
    /// "At 12.3 s: 14 waiting, p95 latency 23 ms"; empty outside of the run.
    QString wordsAt(double seconds) const;

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;

  private:
    enum class Band { Latency, Waiting, Replicas };
    std::vector<Band> bands() const;
    std::span<const ServingPoint> previous() const;
    RunLegend legend() const;
    ChartHeader headerOf(Band band) const;
    std::optional<double> theoryOf(Band band) const;
    PlotFrame frameOf(Band band) const;
    void paintBand(QPainter& painter, Band band, const PlotFrame& frame) const;
    void paintLatencies(QPainter& painter, const PlotFrame& frame) const;
    void paintSteps(QPainter& painter, const PlotFrame& frame, Band band) const;
    void paintTheory(QPainter& painter, const PlotFrame& frame, Band band) const;

    const RunStore& store_;
    const KeptRuns* kept_ = nullptr;
    Focus& focus_;
    QStringList previousNames_;
    bool isPreparing_ = false;
};

}  // namespace rondo::ui
