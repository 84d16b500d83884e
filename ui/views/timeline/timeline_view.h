#pragma once

#include <QPointer>
#include <QWidget>
#include <optional>

#include "ui/kit/themed.h"
#include "ui/run/sources/preview_job.h"
#include "ui/run/store/shown_run.h"
#include "ui/run/store/verdict_feed.h"
#include "ui/views/timeline/latest_steps.h"
#include "ui/views/timeline/pass_mover.h"
#include "ui/views/timeline/timeline_parts.h"

class QPushButton;

namespace rondo::ui {

/// Shows when each rank computed, transferred data and waited. A rank has a lane of boxes, and a second one
/// if its transfers overlap with its computation. Zoomed out, a lane shows the fraction of each phase
/// instead. If not all ranks fit, a sample of them is shown, which includes the selected rank and the
/// bottleneck. The view follows the latest steps until the user zooms or pans. If a run ends with a fault
/// as its bottleneck, the view moves to where the fault began. Before a run it shows one
/// predicted step. Below the lanes is the traffic of the busiest link, and of those that the user has
/// selected. Drawing costs in proportion to pixels, not to spans.
///
/// Mouse: the wheel zooms at the pointer, dragging pans, Shift and dragging selects an interval and sums it
/// up, a click selects a span. Keys: F shows the interval, then all; W/S zoom and A/D pan (by their place on
/// the keyboard); Up and Down select a rank; `,` and `.` go to the previous and next span of a lane, or
/// without a selected span to the previous and next step; `[` and `]` follow a message to its sender and its
/// receiver; Home goes to the start, End to the latest steps, and Esc clears the selection. If it is
/// editable, dragging a pass of a predicted pipeline moves it, as do Alt+Left and Alt+Right. Thread: GUI
/// only.
class TimelineView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    TimelineView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    /// The settings in the form. Their step is predicted on another thread; see ShownRun.
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    /// False where a prediction would give away the answer, as in a lesson: then only runs are shown.
    void setShowsPredictions(bool shows);
    /// Whether the empty timeline invites the user to press Run.
    void setInvites(bool toRun);
    void setPreparing(bool on);
    /// Lets the user move the passes of a predicted pipeline. Whoever owns the settings applies
    /// orderEdited().
    void setEditable();
    /// Adds a button for pipelines, which emits schedulesWanted().
    void offerSchedules();
    /// Makes this one of several predicted schedules. A stacked one lies below another.
    void setTitle(const QString& title, bool isStacked);
    /// Gives it the scales of other predicted schedules: the longest step, and the most activations.
    void setScales(double seconds, std::int64_t bytes);
    /// What a prediction shows unless the user zooms, before setScales() widens it.
    TimeWindow predictedStep() const;
    const std::optional<ScheduleFigures>& figures() const { return scene_.figures; }
    /// What it says about the selection or an edit.
    Remark remark() const;
    /// Leaves out the controls, and waits for a prediction that is under way.
    void prepareExport();
    /// Shows the same time and selection as `shown`, without controls, for an exported image.
    void mirror(const TimelineView& shown);
    QSize pictureSize() const;
    /// From now on both timelines show the same interval at the same scale.
    void shareTimeAxisWith(TimelineView& other);
    void moveTo(TimeWindow window);  ///< stops following
    /// Shows this window only up to the playhead, or all of it with the bubble highlighted. Without a window,
    /// it follows the run again.
    void narrate(std::optional<TimeWindow> window, bool marksBubble);
    void zoomToAll();
    void follow();
    bool following() const { return scene_.following; }
    bool showsPrediction() const { return scene_.predicted; }
    const TimeWindow& window() const { return scene_.window; }
    /// The selected interval.
    const std::optional<TimeWindow>& area() const { return area_.window(); }
    void selectArea(std::optional<TimeWindow> area);
    /// The selected span.
    const std::optional<PlacedSpan>& chosen() const { return chosen_.span(); }
    const std::vector<PlacedSpan>& chain() const { return chosen_.chain(); }
    const TimelineStages& marks() const { return stages_; }
    const RunStore& shownStore() const { return *scene_.store; }
    const StageHistory& stages() const { return stages_.history(); }
    /// See TimelineScene.
    QRectF placeOf(int rank, Lane lane, RowPart part = RowPart::Lane) const {
        return scene_.placeOf(rank, lane, part);
    }
    QRectF placeOf(const PlacedSpan& span, RowPart part = RowPart::Lane) const {
        return scene_.placeOf(span, part);
    }
    const std::vector<NetworkLink>& tracks() const { return scene_.tracks; }
    QRect links() const { return scene_.links(); }
    QRect ruler() const { return scene_.ruler(); }
    QString tipAt(QPoint point) const;
    QSize sizeHint() const override { return {1050, 195}; }
    QSize minimumSizeHint() const override { return {480, 110}; }

  Q_SIGNALS:
    void followingChanged(bool following);
    void windowChanged();
    /// Another run or prediction is on the screen.
    void shownChanged();
    void orderEdited(const rondo::PipelineSchedule& order);
    void schedulesWanted();
    /// The user has clicked the traffic of a run's link.
    void bandwidthPlotWanted();
    /// The context menu of the selected rank was asked for.
    void menuWanted(const QPoint& globalPlace);

  protected:
    void themeChanged() override;
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void mouseDoubleClickEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;

  private:
    enum class Drag { None, Pan, Area, Overview, Pass };

    void onChanged(const RunStore::Changes& changes);
    void onShownChanged();
    void showPlayhead();
    void onCursor();
    void onVerdict();
    bool wantsPrediction() const { return showsPredictions_ && shown_.showsPreview(); }
    void showStore(const RunStore& store);
    std::vector<int> ranksToShow() const;
    void layoutLanes();
    /// True if it has changed.
    bool findBusiestLink();
    void addSelectedLink();
    void layoutTracks();

    // What is visible.
    double axisEnd() const;
    void followNow();
    void showBottleneckFault();
    void setWindow(TimeWindow window);
    void showStep(int step);
    void stepBy(int by);
    void moveOverviewTo(int x);

    // What is selected.
    void hoverAt(QPoint point);
    void clickAt(QPoint point);
    void choose(std::optional<PlacedSpan> span);
    void select(const PlacedSpan& span);  ///< with its rank and step
    void goTo(const PlacedSpan& span);    ///< selects the span and makes it visible
    void goBy(int by);                    ///< to another span of the lane, or else to another step
    void goAlongMessage(bool forth);
    void selectRankBy(int by);
    bool clearSelection();
    bool actOnKey(int key);
    void openMenuByKey();

    // Editing a schedule.
    std::optional<PassMover::Grip> gripAt(QPoint point) const;
    void dragPass(QPoint point);
    void dropPass();
    bool moveChosenPass(int places);
    void commitMove(const PassMover::Move& move);
    void showEdited(const std::optional<ScheduleFigures>& before);
    void describeChange(const ScheduleFigures& before, const ScheduleFigures& after);
    void say(const Remark& remark);
    void placeButton();

    QString emptyNote() const;
    void paintCursor(QPainter& painter) const;
    void paintSelection(QPainter& painter) const;

    const RunStore& run_;
    Focus& focus_;
    const std::shared_ptr<const VerdictFeed> verdicts_;
    ShownRun shown_;
    std::shared_ptr<const PredictedStep> prediction_;
    PreviewJob predictor_{*this};
    QPointer<TimelineView> partner_;
    bool showsPredictions_ = true;
    TimelineScene scene_;
    TimelineStages stages_;
    TimelineLanes lanes_;
    TimelineHead head_;
    TimelineArea area_;
    ChosenSpan chosen_;
    PassMover mover_{scene_, stages_};
    PreviewJob trial_{*this};              ///< predicts the order under the pointer
    std::optional<PassMover::Grip> grip_;  ///< the pass that is dragged, or was moved last
    std::optional<PassMover::Grip> pressedPass_;
    PassMover::Move move_;      ///< where the pointer would drop it
    std::string awaitedOrder_;  ///< of the latest move, until its prediction is shown
    Remark remark_;
    QPushButton* schedules_ = nullptr;
    double minAxisSeconds_ = 0;
    bool isEditable_ = false;
    std::optional<NetworkLink> busiestLink_;
    std::vector<NetworkLink> addedLinks_;  ///< the latest is last
    std::size_t lanesLaidOut_ = 0;
    bool invites_ = true, isPreparing_ = false;
    bool tipShown_ = false;
    std::optional<double> shownCursor_;
    std::optional<Playhead> shownPlayhead_;
    double settledUntil_ = 0;  ///< in run seconds, the start of the latest step when events last arrived

    Drag drag_ = Drag::None;
    QPoint pressed_, dragged_;
    TimeWindow windowPressed_{0, 1};
};

}  // namespace rondo::ui
