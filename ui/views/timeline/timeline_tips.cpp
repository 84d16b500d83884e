#include <algorithm>

#include "ui/kit/number_text.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"
#include "ui/views/timeline/pass_words.h"
#include "ui/views/timeline/timeline_parts.h"
#include "ui/views/timeline/trace_lanes.h"
#include "ui/views/timeline/transfer_labels.h"

namespace rondo::ui {

namespace {

QString rulerTip(const TimelineScene& scene, double seconds) {
    const auto& steps = scene.store->steps();
    const auto index = stepIndexAt(steps, seconds);
    if (!index || scene.predicted) return {};
    return tr("Step %1 took %2.\nClick to zoom to it.")
        .arg(countText(stepNumber(steps[*index].step)), durationText(secondsOfStep(steps, *index)));
}

QString bottleneckTip(const TimelineScene& scene, int rank) {
    return scene.slowestRank() == rank ? QString::fromStdString(scene.verdict.bottleneck.text()) : QString();
}

QString columnTip(const TimelineScene& scene, const SpanLane& lane, double seconds) {
    const auto edges = scene.columns();
    const auto next = std::ranges::upper_bound(edges, nsOf(seconds));
    if (next == edges.begin() || next == edges.end()) return {};
    const std::int64_t from = *std::prev(next), to = *next;
    const PhaseTimes times = scene.sums->timesOf(lane, from, to);
    QStringList lines{
        tr("%1, over %2:")
            .arg(rankName(lane.rank(), scene.names()), durationText(static_cast<double>(to - from) * 1e-9))};
    for (std::size_t phase = 0; phase < times.size(); ++phase)
        if (times[phase] > 0)
            lines << tr("%1 %2").arg(
                scene.nameOf(static_cast<Phase>(phase)),
                bubbleText(static_cast<double>(times[phase]) / static_cast<double>(to - from)));
    if (const auto spans = lane.visible(from, to); isOutside(scene.store->spec()) && !spans.empty())
        lines << tr("Longest: %1")
                     .arg(spanLabelText(*scene.store, std::ranges::max(spans, {}, &LaneSpan::seconds)));
    lines << tr("Zoom in to see individual spans.");
    return lines.join(u'\n');
}

QString singleSpanTip(const TimelineScene& scene, const SpanLane& lane, const LaneSpan& span) {
    const QString rank = rankName(lane.rank(), scene.names());
    QString name = passName(span, scene.store->transferIncludesWaiting());
    if (span.phase == Phase::Synchronise) {
        const QString label = TransferLabels(*scene.store, scene.window).name(lane.rank(), span);
        if (!label.isEmpty()) name = tr("%1 (%2)").arg(name, label);
    }
    QString tip = span.phase == Phase::Wait ? tr("%1 %2").arg(rank, waitWords(lane, span, scene.names()))
                                            : tr("%1: %2\n%3").arg(rank, name, durationText(span.seconds()));
    if (span.peer == lane.rank() && hasCpuLanes(*scene.store))
        tip = tr("%1: the GPU waits %2 for the CPU").arg(rank, durationText(span.seconds()));
    if (span.step != kNone && !scene.predicted) tip += tr("\nStep %1").arg(stepNumber(span.step));
    if (span.bucket < 0 || traitsOf(scene.store->spec()).represented) return tip;
    if (isOutside(scene.store->spec())) return tip + u'\n' + spanLabelText(*scene.store, span);
    const auto shards = ShardNames::of(scene.store->resolved());
    if (!shards) return tip + tr("\nBucket %1").arg(span.bucket);
    if (span.phase == Phase::Synchronise) return tip;
    return tip + (span.phase == Phase::Wait ? tr("\nIn the %1") : tr("\nLayer %1"))
                     .arg(QString::fromStdString(shards->name(span.bucket)));
}

QString laneTipAt(const TimelineScene& scene, const TimelineStages& stages, const SpanLane& lane,
                  QPoint point) {
    const double seconds = scene.secondsAt(point.x() + 0.5);
    if (const auto before = lane.forgottenBefore(); before && nsOf(seconds) < *before)
        return forgottenWords();
    if (isDrawnInColumns(scene, lane)) return columnTip(scene, lane, seconds);
    if (const LaneSpan* span = spanAtPoint(scene, point))
        return (singleSpanTip(scene, lane, *span) + u'\n' +
                stages.weightAgeWords({lane.rank(), lane.lane(), *span}))
            .trimmed();
    return stages.idleTip(lane, seconds);
}

}  // namespace

const LaneSpan* spanAtPoint(const TimelineScene& scene, QPoint point) {
    const LaneRow* row = scene.lanes().contains(point) ? scene.rowAt(point.y()) : nullptr;
    const SpanLane* lane = row && scene.partAt(point.y()) == RowPart::Lane ? scene.laneOf(*row) : nullptr;
    return lane ? lane->at(nsOf(scene.secondsAt(point.x() + 0.5))) : nullptr;
}

QString timelineTipAt(const TimelineScene& scene, const TimelineStages& stages, QPoint point) {
    if (scene.ruler().contains(point)) return rulerTip(scene, scene.secondsAt(point.x()));
    const LaneRow* row = scene.rowAt(point.y());
    if (!row) return {};
    QString ofStage = stages.tipAt(point);
    if (point.x() < scene.gutter) return (ofStage + u'\n' + bottleneckTip(scene, row->rank)).trimmed();
    const SpanLane* lane = scene.laneOf(*row);
    if (!lane || !scene.lanes().contains(point) || scene.partAt(point.y()) != RowPart::Lane) return ofStage;
    return laneTipAt(scene, stages, *lane, point);
}

}  // namespace rondo::ui
