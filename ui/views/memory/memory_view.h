#pragma once

#include <QWidget>
#include <optional>

#include "ui/kit/run_legend.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/sources/preview_job.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/shown_run.h"
#include "ui/views/memory/memory_bars.h"
#include "ui/views/memory/memory_chart.h"
#include "ui/views/memory/step_curve.h"

namespace rondo::ui {

class KeptRuns;
class MemoryVerdict;

/// The Memory view: each rank's peak against its capacity, and the selected rank's memory over the step at
/// the time cursor. Up and Down select a rank; Left and Right move the cursor from pass to pass. Nothing is
/// computed while it is hidden. Thread: GUI only.
class MemoryView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    MemoryView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    /// True for ZeRO, and for settings that do not fit.
    static bool asksForAttention(const ResolvedRun& run);
    void setPreview(const ResolvedRun& run) {
        shown_.setPreview(run);
        invalidate(Stale::Layout);  // a remedy holds all settings, so it must follow every edit
    }
    /// Also marks the previous run's peak, where there is room; `kept` must outlive the view.
    void setKept(const KeptRuns& kept);
    void mirror(const MemoryView& shown);
    QSize pictureSize() const;
    Sheet sheet();

    const MemoryBars& bars() const { return bars_; }
    /// Empty if there is no room for it.
    const std::optional<MemoryChart>& chart() const { return chart_; }
    /// The moment that the chart marks: "Forward pass of fc2: 1.2 MB", or the peak.
    QString reading() const;

  Q_SIGNALS:
    void remedyChosen(const rondo::RunSpec& spec);

  protected:
    void themeChanged() override;
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    /// What is out of date. Each includes those before it.
    enum class Stale { Nothing, Layout, Curve, Ledger };
    struct Reading {
        double seconds = 0;
        MemoryPass pass;
        MemoryLevel level;
        bool isPeak = false;
    };

    void invalidate(Stale stale);
    void onShownChanged();
    void readLedger();
    void readCurve();
    void layOut();
    QRectF layOutVerdict(QRectF area, bool wide);
    void layOutBars(const QRectF& area);
    void onCursorMoved();
    Rank selectedRank() const;
    std::optional<std::size_t> selectedRow() const;
    Reading readingNow() const;
    QStringList chartTitles() const;
    void paintPrevious(QPainter& painter) const;
    void paintChart(QPainter& painter) const;
    void select(std::size_t row);
    void moveCursor(double seconds);
    void stepCursor(int direction);

    const RunStore& store_;
    Focus& focus_;
    const KeptRuns* kept_ = nullptr;
    ShownRun shown_;
    PreviewJob predictor_{*this};
    MemoryVerdict* verdict_;
    Stale stale_ = Stale::Ledger;
    std::optional<MemoryLedger> ledger_;
    std::vector<RankMemory> ranks_;  ///< the ledger's, or those that the run reported
    std::vector<MemoryKind> kinds_;  ///< that some rank holds
    std::optional<StepCurve> curve_;
    std::optional<Rank> ownRank_;      ///< selected here, in a run whose ranks are not the ledger's
    std::optional<double> ownCursor_;  ///< in a schematic curve, which has no run time
    bool exported_ = false;

    MemoryBars bars_;
    std::optional<MemoryChart> chart_;
    QRectF barsTitle_, legend_, chartTitle_;
    double previousPeak_ = 0;  ///< 0 if it is not marked
    RunLegend previousLegend_;
};

}  // namespace rondo::ui
