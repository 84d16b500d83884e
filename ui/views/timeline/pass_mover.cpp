#include "ui/views/timeline/pass_mover.h"

#include <algorithm>

#include "engine/algorithms/pipeline/schedule_check.h"
#include "engine/algorithms/pipeline/schedule_edits.h"
#include "ui/tr.h"
#include "ui/views/timeline/timeline_parts.h"

namespace rondo::ui {

namespace {

/// True if the span shows the operation. Of a whole backward pass above frozen layers, only W is shown.
bool spanShows(const LaneSpan& span, const PipelineOp& op) {
    if (span.microBatch != op.microBatch || std::max<int>(0, span.chunk) != op.chunk) return false;
    if (span.phase == Phase::Forward) return op.pass == Pass::Forward;
    if (span.phase == Phase::BackwardWeight)
        return op.pass == Pass::BackwardWeight || op.pass == Pass::Backward;
    return isPass(span.phase) && (op.pass == Pass::BackwardInput || op.pass == Pass::Backward);
}

QString operationName(const PipelineOp& op, int chunks) {
    QString kind = tr("backward");
    if (op.pass == Pass::Forward) kind = tr("forward");
    if (op.pass == Pass::BackwardWeight) kind = tr("weight gradient");
    const QString name = tr("%1 %2").arg(kind).arg(op.microBatch);
    return chunks > 1 ? tr("%1.%2").arg(name).arg(op.chunk) : name;
}

const std::vector<PipelineOp>& operationsOf(const PipelineSchedule& schedule, int stage) {
    return schedule.stages[static_cast<std::size_t>(stage)];
}

/// Empty if the schedule has no such pass.
std::optional<std::size_t> indexOfGrip(const PipelineSchedule& schedule, const PassMover::Grip& grip) {
    if (grip.stage >= schedule.stageCount() || schedule.weights != WeightUse::Latest) return std::nullopt;
    const auto& ops = operationsOf(schedule, grip.stage);
    const auto found = std::ranges::find_if(ops, [&grip](const PipelineOp& op) {
        return op.pass == grip.op.pass && op.microBatch == grip.op.microBatch && op.chunk == grip.op.chunk;
    });
    if (found == ops.end()) return std::nullopt;
    return static_cast<std::size_t>(found - ops.begin());
}

/// The order was valid before the move, so the circle of waits leads through the stage that has changed.
QStringList deadlockWordings(std::vector<ScheduleWait> waits, int stage, int chunks) {
    std::ranges::rotate(waits, std::ranges::find(waits, stage, &ScheduleWait::stage));
    const ScheduleWait &first = waits.front(), &last = waits.back();
    const QString blocked = operationName(first.blocked, chunks),
                  needed = operationName(last.awaited, chunks);
    const QString brief = tr("Not here: %1 would wait for %2.").arg(blocked, needed);
    if (waits.size() == 1)
        return {tr("Not here: %1 would wait for %2, which would come after it.").arg(blocked, needed), brief};
    return {tr("Not here: %1 would wait for stage %2, while stage %3 waits for %4 of this stage. That is a "
               "deadlock.")
                .arg(blocked)
                .arg(first.awaitedStage)
                .arg(last.stage)
                .arg(needed),
            tr("Not here: %1 would wait for stage %2, and stage %3 for %4.")
                .arg(blocked)
                .arg(first.awaitedStage)
                .arg(last.stage)
                .arg(needed),
            brief};
}

PassMover::Move tryMove(const PipelineSchedule& schedule, int stage, std::size_t from, std::size_t to) {
    if (from == to) return {};
    PipelineSchedule moved = withMovedPass(schedule, stage, from, to);
    if (const auto flaw = findDeadlock(moved, ownNotation(moved)))
        return {.refusal = deadlockWordings(flaw->waits, stage, moved.chunks)};
    return {.order = std::move(moved)};
}

PipelineSchedule scheduleIn(const RunSpec& spec) {
    return stagesOf(spec) ? scheduleOf(*stagesOf(spec), meshOf(spec).pipeline) : PipelineSchedule();
}

}  // namespace

std::optional<PassMover::Grip> PassMover::gripOf(const PlacedSpan& span) const {
    const StageHistory& stages = stages_.history();
    if (!scene_.figures || !stages.isStage(span.rank) || stages.plan().streams() ||
        span.lane != Lane::Compute)
        return std::nullopt;
    const int stage = stages.stageOf(span.rank);
    for (const PipelineOp& op : operationsOf(stages.plan().schedule, stage))
        if (spanShows(span.span, op))
            return Grip{span.rank, stage, op, operationName(op, stages.plan().chunks())};
    return std::nullopt;
}

std::optional<PlacedSpan> PassMover::find(const Grip& grip) const {
    const SpanLane* lane = laneOf(*scene_.store, grip.rank, Lane::Compute);
    if (!lane) return std::nullopt;
    for (const LaneSpan& span : lane->spans())
        if (span.phase != Phase::Recompute && spanShows(span, grip.op))
            return PlacedSpan{grip.rank, Lane::Compute, span};
    return std::nullopt;
}

PassMover::Move PassMover::moveBy(const RunSpec& spec, const Grip& grip, int places) const {
    const PipelineSchedule schedule = scheduleIn(spec);
    const auto from = indexOfGrip(schedule, grip);
    if (!from || !find(grip)) return {};
    const std::ptrdiff_t to = std::clamp<std::ptrdiff_t>(static_cast<std::ptrdiff_t>(*from) + places, 0,
                                                         std::ssize(operationsOf(schedule, grip.stage)) - 1);
    return tryMove(schedule, grip.stage, *from, static_cast<std::size_t>(to));
}

std::optional<PassMover::Move> PassMover::dragTo(const RunSpec& spec, const Grip& grip, double x) {
    const PipelineSchedule schedule = scheduleIn(spec);
    const auto from = indexOfGrip(schedule, grip);
    const auto own = find(grip);
    if (!from || !own) return Move();
    // The pass goes beyond the farthest one whose middle the pointer has crossed.
    const auto& ops = operationsOf(schedule, grip.stage);
    Target target{*from, scene_.placeOf(*own).center().x()};
    for (std::size_t i = 0; i < ops.size(); ++i) {
        const auto other = find({grip.rank, grip.stage, ops[i], {}});
        if (!other) continue;
        const QRectF box = scene_.placeOf(*other);
        if (i < *from && x < box.center().x() && target.index == *from) target = {i, box.left()};
        if (i > *from && x > box.center().x()) target = {i, box.right()};
    }
    if (target_ && target_->index == target.index) return std::nullopt;
    Move move = tryMove(schedule, grip.stage, *from, target.index);
    target.isValid = move.refusal.isEmpty();
    target_ = target;
    return move;
}

void PassMover::paintDrag(QPainter& painter, const Grip& grip) const {
    const auto own = find(grip);
    if (!target_ || !own) return;
    const Theme& theme = scene_.theme;
    const QRectF box = scene_.placeOf(*own);
    const QColor colour = target_->isValid ? theme.good : theme.fault;
    painter.save();
    painter.setClipRect(scene_.lanes().adjusted(-3, -3, 3, 3));
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(QPen(theme.accent, 2));
    painter.setBrush(faded(theme.panel, 120));
    painter.drawRect(box);
    if (target_->x != box.center().x()) {
        const QRectF bar(target_->x - 2, box.top() - 3, 4, box.height() + 6);
        painter.fillRect(bar.adjusted(-1, 0, 1, 0), theme.panel);
        painter.fillRect(bar, colour);
        const bool rightwards = target_->x > box.center().x();
        const double y = box.bottom() - box.height() / 5;  // clear of the labels
        paintTimelineArrow(painter, {rightwards ? box.right() : box.left(), y},
                           {rightwards ? bar.left() : bar.right(), y}, colour, theme);
    }
    painter.restore();
}

}  // namespace rondo::ui
