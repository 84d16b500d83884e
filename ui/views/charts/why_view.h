#pragma once

#include <QWidget>
#include <vector>

#include "engine/results/critical_path.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/lane_sums.h"
#include "ui/run/store/verdict_feed.h"

namespace rondo::ui {

/// The evidence for a run's bottleneck. At the left, a bar for each rank splits its time into compute,
/// transfer and waiting: in the step under the time cursor, else in the whole run. At the right is the
/// critical path of that step, or of the latest one, with the ranks and links that take most of it. A click
/// selects a rank or link. Thread: GUI only.
class WhyView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    struct RankSplit {
        int rank = 0;
        TimeSplit split;
    };

    WhyView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    // These three are as of the last paint.
    /// The diagnosis of report/bottleneck.h: the report's once the run has ended, unless the cursor picks a
    /// step.
    QString words() const { return words_; }
    const std::vector<PathPart>& path() const { return path_; }
    /// A sample of the ranks if not all of them fit.
    const std::vector<RankSplit>& splits() const { return splits_; }
    /// A row for each part of the path.
    Sheet sheet() const;
    QSize sizeHint() const override { return {1050, 195}; }
    QSize minimumSizeHint() const override { return {220, 100}; }

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    bool event(QEvent* event) override;

  private:
    const StepPoint* shownStep() const;
    void trace();
    /// Follows the path of another step. Costs as much as the step has spans and messages.
    void traceStep(const StepPoint& step);
    void measureSplits();
    QString nameOf(Rank rank, Rank peer) const;

    // Geometry and painting are in why_paint.cpp.
    QString stepName() const;
    QRectF splitsArea() const;
    QRectF pathArea() const;  ///< empty if there is no path or no room for it
    QRectF splitRow(std::size_t index) const;
    QRectF strip() const;
    void paintSplits(QPainter& painter) const;
    void paintPath(QPainter& painter) const;
    void paintBlame(QPainter& painter, QRectF room) const;
    const PathPart* partAt(QPointF point) const;
    const RankSplit* splitAt(QPointF point) const;

    const RunStore& store_;
    Focus& focus_;
    const std::shared_ptr<const VerdictFeed> verdicts_;
    AreaSums sums_;
    int step_ = -1;  ///< that was traced
    std::vector<PathPart> path_;
    std::vector<Blame> blame_;
    std::vector<RankSplit> splits_;
    std::size_t ranks_ = 0;  ///< of which splits_ is a sample
    QString words_;
};

}  // namespace rondo::ui
