#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <utility>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/run/store/run_forks.h"
#include "ui/tr.h"
#include "ui/views/timeline/schedule_marks.h"
#include "ui/views/timeline/timeline_parts.h"
#include "ui/views/timeline/trace_lanes.h"
#include "ui/views/timeline/transfer_labels.h"

namespace rondo::ui {

namespace {

/// The transfers with room for a label. A synchronisation of local SGD keeps its box among columns of steps.
std::vector<LaneSpan> wideTransfers(std::span<const LaneSpan> spans, const TimeWindow& window, double width) {
    constexpr std::size_t kMaxSearched = 20'000;
    constexpr double kMinPixels = 24;
    std::vector<LaneSpan> wide;
    if (spans.size() > kMaxSearched) return wide;
    const std::int64_t shortest = nsOf(window.length() * kMinPixels / width);
    for (const LaneSpan& span : spans)
        if (span.phase == Phase::Synchronise && span.end - span.begin >= shortest) wide.push_back(span);
    return wide;
}

bool hasSeveralMicroBatches(const RunSpec& spec, const StageHistory& stages) {
    return stages.any() ? stages.plan().microBatches() > 1 || stages.plan().streams()
                        : serves(spec) || spec.accumulation > 1;
}

void paintMarksOfPipelines(QPainter& painter, const TimelineScene& scene, const StageHistory& stages) {
    const ScheduleMarks marks(stages.plan().schedule);
    if (!marks.any()) return;
    std::map<std::pair<int, int>, std::vector<ScheduleMarks::StageLane>>
        pipelines;  // by replica and tensor rank
    for (const LaneRow& row : scene.layout.rows) {
        const SpanLane* lane = scene.laneOf(row);
        if (!lane || row.lane != Lane::Compute || !stages.isStage(row.rank)) continue;
        const MeshPlace place = rondo::placeOf(stages.plan().mesh, Rank{row.rank});
        pipelines[{place.data, place.tensor}].push_back(
            {place.stage, lane->visible(nsOf(scene.window.begin), nsOf(scene.window.end)),
             QRectF(scene.lanes().left(), row.top, scene.lanes().width(), row.height)});
    }
    for (const auto& [place, lanes] : pipelines) marks.paint(painter, lanes, scene.window, scene.theme);
}

bool communicatesAt(const RunStore& store, int rank, std::int64_t ns) {
    const SpanLane* lane = laneOf(store, rank, Lane::Communication);
    return lane && std::ranges::any_of(lane->visible(ns, ns + 1),
                                       [](const LaneSpan& span) { return span.phase == Phase::Synchronise; });
}

}  // namespace

void TimelineLanes::paint(QPainter& painter) {
    const QRect lanes = scene_.lanes();
    const QSize size(lanes.right() + 1, lanes.height());
    const double ratio = takesPixels(painter, scene_.widget) ? scene_.widget.devicePixelRatioF() : 0;
    if (!painter_ || painterRatio_ != ratio) {
        painterRatio_ = ratio;
        painter_ = std::make_unique<LanePainter>(scene_.theme, ratio);
        scene_.lanesChanged = true;
    }
    if (ratio == 0) {
        painter.save();
        painter.translate(0, lanes.top());
        draw(painter);
        painter.restore();
        return;
    }
    if (picture_.size() != size * ratio) {
        picture_ = QPixmap(size * ratio);
        picture_.setDevicePixelRatio(ratio);
        scene_.lanesChanged = true;
    }
    if (std::exchange(scene_.lanesChanged, false)) {
        picture_.fill(scene_.theme.panel);
        QPainter once(&picture_);
        draw(once);
    }
    painter.drawPixmap(QPoint(0, lanes.top()), picture_);
}

void TimelineLanes::draw(QPainter& painter) {
    painter_->setNumbersPasses(hasSeveralMicroBatches(scene_.store->spec(), stages_.history()));
    painter_->setBackwardIsByLayer(!stagesOf(scene_.store->spec()));
    stages_.paintBehindLanes(painter, *painter_);
    drawSpans(painter);
    if (stages_.history().any()) paintMarksOfPipelines(painter, scene_, stages_.history());
    stages_.paintOverLanes(painter);
    drawEndedLanes(painter);
    drawForgotten(painter);
    paintFaultsOnLanes(painter, scene_);
    drawCommonPast(painter);
    paintRankNames(painter, scene_, stages_);
    // A phase stays in the legend once it was drawn, so that the legend of a live run doesn't flicker. The
    // phases before the first step never come back.
    for (const Phase once : {Phase::Preprocess, Phase::Partition})
        scene_.phases.reset(static_cast<std::size_t>(once));
    scene_.phases |= painter_->takeDrawnPhases();
}

void TimelineLanes::drawSpans(QPainter& painter) {
    const QRect lanes = scene_.lanes();
    const RunStore& store = *scene_.store;
    const TimeWindow& window = scene_.window;
    TransferLabels labels(store, window);
    std::vector<std::int64_t> edges;
    const bool showsCpu = hasCpuLanes(store);
    for (const LaneRow& row : scene_.layout.rows) {
        const SpanLane* lane = scene_.laneOf(row);
        if (!lane) continue;
        const LaneRow own = showsCpu && row.lane == Lane::Compute ? paintCpuLane(painter, scene_, row) : row;
        const QRectF place(lanes.left(), own.top, lanes.width(), own.height);
        const LanePainter::TransferLabel label = [&](const LaneSpan& span) {
            return labels.label(row.rank, span);
        };
        const auto spans = lane->visible(nsOf(window.begin), nsOf(window.end));
        // An overlay would distort the proportions of columns, and hide compute behind its waits.
        if (row.overlay) {
            if (edges.empty() && !isDrawnInColumns(scene_, *lane))
                painter_->paintTransfers(painter, spans, window, place);
            continue;
        }
        if (isDrawnInColumns(scene_, *lane)) {
            if (edges.empty()) edges = scene_.columns();
            const auto times = [&](std::int64_t from, std::int64_t to) {
                return scene_.sums->timesOf(*lane, from, to);
            };
            painter_->paintColumns(painter, edges, times, window, place);
            if (traitsOf(store.spec()).stepsPerRound > 1)
                painter_->paintSpans(painter, wideTransfers(spans, window, place.width()), window, place,
                                     label);
            continue;
        }
        drawBoxes(painter, own, spans, label);
    }
}

void TimelineLanes::drawBoxes(QPainter& painter, const LaneRow& row, std::span<const LaneSpan> spans,
                              const LanePainter::TransferLabel& label) {
    const RunStore& store = *scene_.store;
    const QRectF place(scene_.lanes().left(), row.top, scene_.lanes().width(), row.height);
    const auto after = std::ranges::upper_bound(scene_.layout.rows, row.top, {}, &LaneRow::top);
    const LaneRow* next = after == scene_.layout.rows.end() ? nullptr : &*after;
    const int covered = next && next->overlay ? next->height : 0;
    std::vector<LaneSpan> boxes(spans.begin(), spans.end());
    // A transfer that blocks the computation is in both lanes of a rank, and is drawn only in the lower one.
    // A gap in a stage's lane would read as a bubble.
    if (next && next->rank == row.rank && !next->overlay && !stages_.history().isStage(row.rank) &&
        !store.transferIncludesWaiting())
        std::erase_if(boxes, [&](const LaneSpan& span) {
            return span.phase == Phase::Synchronise &&
                   communicatesAt(store, row.rank, std::midpoint(span.begin, span.end));
        });
    // A growing box is labelled only once its label fits.
    if (const auto& playhead = scene_.focus.playhead(); playhead && scene_.grows) {
        const auto now = nsOf(playhead->seconds);
        std::erase_if(boxes, [&](const LaneSpan& span) { return span.begin >= now; });
        for (LaneSpan& span : boxes) span.end = std::min(span.end, now);
    }
    painter_->paintSpans(painter, boxes, scene_.window, place, label, covered);
}

/// Explains the lanes that are empty because their rank had ended before the visible part.
void TimelineLanes::drawEndedLanes(QPainter& painter) const {
    const RunStore& store = *scene_.store;
    if (!store.over() || store.steps().empty() || scene_.names().clients) return;
    painter.setFont(captionFont(scene_.theme));
    painter.setPen(scene_.theme.mutedText);
    for (const LaneRow& row : scene_.layout.rows) {
        const SpanLane* lane = row.lane == Lane::Compute ? scene_.laneOf(row) : nullptr;
        if (!lane || lane->spans().empty() || row.height < painter.font().pixelSize()) continue;
        const LaneSpan& last = lane->spans().back();
        if (last.end > nsOf(scene_.window.begin)) continue;
        const QString when = durationText(static_cast<double>(last.end) * 1e-9);
        const QString words = last.step >= store.steps().back().step
                                  ? tr("Ran ahead and finished all steps at %1").arg(when)
                                  : tr("No activity after %1").arg(when);
        const QRectF place(scene_.lanes().left(), row.top, scene_.lanes().width(), row.height);
        painter.drawText(place, Qt::AlignCenter | Qt::TextDontClip,
                         firstFitting({words}, painter.font(), place.width()));
    }
}

/// A branch has no spans before its fork.
void TimelineLanes::drawCommonPast(QPainter& painter) const {
    const QRect lanes = scene_.lanes();
    const double right = std::min(std::round(scene_.xOf(forkSeconds(*scene_.store))), lanes.right() + 1.0);
    const QRectF place(lanes.left(), 0, right - lanes.left(), scene_.layout.contentHeight);
    if (!isBranch(*scene_.store) || place.isEmpty()) return;
    painter.fillRect(place, scene_.theme.raised);
    painter.setFont(captionFont(scene_.theme));
    painter.setPen(scene_.theme.mutedText);
    const QStringList wordings{
        tr("These steps are shared with the parent run, whose recording has their timeline."),
        tr("Shared with the parent run"), tr("Parent run")};
    painter.drawText(place, Qt::AlignCenter, firstFitting(wordings, painter.font(), place.width()));
}

/// Without this note it would look as if no rank had worked then.
void TimelineLanes::drawForgotten(QPainter& painter) const {
    const QRect lanes = scene_.lanes();
    double allForgotten = lanes.right();
    for (const LaneRow& row : scene_.layout.rows) {
        const SpanLane* lane = scene_.laneOf(row);
        const auto before = lane ? lane->forgottenBefore() : std::nullopt;
        const double x = before ? std::round(scene_.xOf(static_cast<double>(*before) * 1e-9)) : 0;
        const double right = std::clamp<double>(x, lanes.left(), lanes.right());
        allForgotten = std::min(allForgotten, right);
        if (right > lanes.left())
            painter.fillRect(QRectF(lanes.left(), row.top, right - lanes.left(), row.height),
                             scene_.theme.raised);
    }
    const QRectF place(lanes.left(), 0, allForgotten - lanes.left(), scene_.layout.contentHeight);
    if (place.isEmpty()) return;
    painter.fillRect(place, scene_.theme.raised);
    painter.setFont(captionFont(scene_.theme));
    painter.setPen(scene_.theme.mutedText);
    painter.drawText(place, Qt::AlignCenter, firstFitting({forgottenWords()}, painter.font(), place.width()));
}

}  // namespace rondo::ui
