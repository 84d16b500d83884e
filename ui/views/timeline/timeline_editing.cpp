// TimelineView: moving the passes of a predicted pipeline, and its place among other schedules.
#include <QPushButton>
#include <utility>

#include "engine/algorithms/pipeline/schedule_edits.h"
#include "ui/kit/widgets.h"
#include "ui/views/timeline/timeline_view.h"

namespace rondo::ui {

void TimelineView::setEditable() {
    isEditable_ = true;
    onShownChanged();
}

void TimelineView::offerSchedules() {
    schedules_ = styledButton({}, ButtonStyle::Link, this);
    schedules_->setToolTip(
        tr("Move passes, split backward passes, and compare the order with other schedules (Ctrl+7)"));
    connect(schedules_, &QPushButton::clicked, this, &TimelineView::schedulesWanted);
    layoutLanes();
}

void TimelineView::placeButton() {
    if (!schedules_) return;
    const bool isOffered = stages().any() && !traitsOf(scene_.store->spec()).represented &&
                           showsPredictions_ && !scene_.theme.sparse;
    schedules_->setText(scene_.predicted ? tr("Compare with…") : tr("Edit schedule…"));
    schedules_->setVisible(isOffered);
    scene_.buttonWidth = isOffered ? schedules_->sizeHint().width() + scene_.theme.space(2) : 0;
    const QRect head = scene_.head();
    schedules_->setGeometry(head.right() + scene_.theme.space(2), head.top(), schedules_->sizeHint().width(),
                            head.height());
}

void TimelineView::setTitle(const QString& title, bool isStacked) {
    scene_.title = title;
    scene_.isStacked = isStacked;
    setAccessibleName(tr("Predicted timeline: %1").arg(title));
    layoutLanes();
}

void TimelineView::setScales(double seconds, std::int64_t bytes) {
    minAxisSeconds_ = seconds;
    scene_.fullBarBytes = bytes;
    if (scene_.following) followNow();
    update();
}

Remark TimelineView::remark() const {
    if (!remark_.wordings.isEmpty()) return remark_;
    if (chosen_.span() || scene_.footerHeight == 0 || !stages().any()) return {chosen_.wordings()};
    if (stages().plan().streams())
        return {{tr("This schedule never flushes, so a step has no order of its own. Choose another one to "
                    "move passes."),
                 tr("Passes can only be moved in a schedule with flushes.")},
                Remark::Tone::Hint};
    return {{tr("Drag a pass along its row, or select it and press Alt+Left or Alt+Right. Click a gap to see "
                "what it waits for."),
             tr("Drag a pass along its row.")},
            Remark::Tone::Hint};
}

void TimelineView::say(const Remark& remark) {
    remark_ = remark;
    if (!scene_.title.isEmpty()) setAccessibleDescription(remark.wordings.value(0));
    update();
}

std::optional<PassMover::Grip> TimelineView::gripAt(QPoint point) const {
    const LaneSpan* span = isEditable_ ? spanAtPoint(scene_, point) : nullptr;
    if (!span) return std::nullopt;
    const LaneRow& row = *scene_.rowAt(point.y());
    return mover_.gripOf({row.rank, row.lane, *span});
}

void TimelineView::describeChange(const ScheduleFigures& before, const ScheduleFigures& after) {
    if (!grip_ || before.activationBytes.size() != after.activationBytes.size()) return;
    const auto rank = static_cast<std::size_t>(grip_->rank);
    const bool gains =
        after.activationBytes.at(rank) < before.activationBytes.at(rank) || before.isSlowerThan(after);
    Remark remark{{}, gains && !after.isSlowerThan(before) ? Remark::Tone::Good : Remark::Tone::Plain};
    for (const QString& change : changeWordings(before, after, grip_->rank, grip_->stage))
        remark.wordings << tr("With %1 here, %2").arg(grip_->name, change);
    say(remark);
}

void TimelineView::dragPass(QPoint point) {
    if (!grip_ || !scene_.figures) return;
    const ResolvedRun& run = *shown_.preview();
    auto move = mover_.dragTo(run.spec(), *grip_, point.x());
    if (!move) return;
    move_ = *std::move(move);
    trial_.cancel();
    setCursor(move_.refusal.isEmpty() ? Qt::ClosedHandCursor : Qt::ForbiddenCursor);
    say({move_.refusal, Remark::Tone::Bad});
    if (!move_.order) return;
    trial_.start(run.with(withOrder(run.spec(), *move_.order)),
                 [this](const std::shared_ptr<const PredictedStep>& step) {
                     const auto after = ScheduleFigures::of(*step);
                     if (after && scene_.figures) describeChange(*scene_.figures, *after);
                 });
}

void TimelineView::dropPass() {
    trial_.cancel();
    mover_.endDrag();
    if (grip_) chosen_.choose(mover_.find(*grip_));
    commitMove(std::exchange(move_, {}));
}

bool TimelineView::moveChosenPass(int places) {
    const auto grip = isEditable_ && chosen_.span() ? mover_.gripOf(*chosen_.span()) : std::nullopt;
    if (!grip) return false;
    grip_ = grip;
    commitMove(mover_.moveBy(shown_.preview()->spec(), *grip, places));
    return true;
}

void TimelineView::commitMove(const PassMover::Move& move) {
    if (!move.order) return say({move.refusal, Remark::Tone::Bad});
    awaitedOrder_ = orderText(*move.order);
    Q_EMIT orderEdited(*move.order);
}

/// The prediction of a move keeps the zoom and the selection, so that the next move can follow at once.
void TimelineView::showEdited(const std::optional<ScheduleFigures>& before) {
    const StagesSpec* stages = stagesOf(scene_.store->spec());
    const bool isEdit =
        scene_.figures && before && grip_ && !awaitedOrder_.empty() && stages->order == awaitedOrder_;
    awaitedOrder_.clear();
    if (!isEdit || scene_.following) follow();
    if (drag_ == Drag::Pass) {
        mover_.endDrag();
        move_ = {};
        return dragPass(dragged_);
    }
    if (!isEdit) return say({});
    chosen_.choose(mover_.find(*grip_));
    describeChange(*before, *scene_.figures);
}

}  // namespace rondo::ui
