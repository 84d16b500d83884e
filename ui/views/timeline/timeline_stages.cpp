#include "ui/views/timeline/timeline_stages.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <limits>
#include <map>

#include "engine/algorithms/pipeline/schedule_edits.h"
#include "ui/kit/activation_scale.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/timeline/pass_words.h"
#include "ui/views/timeline/schedule_marks.h"

namespace rondo::ui {

namespace {

// Pixels. Narrower steps show no ideal schedule, and no time of their own.
constexpr double kMinIdealWidth = 48, kMinBubbleWidth = 24;

QString storedPeakText(const QString& count) {
    return count == u"1" ? tr("max 1 activation") : tr("max %1 activations").arg(count);
}

}  // namespace

void TimelineStages::reset() {
    history_.emplace(*scene_.store);
    history_->reset();
    equalSchedule_.clear();
    if (!history_->any() || stagesOf(scene_.store->spec())->schedule != ScheduleChoice::Hand) return;
    if (const auto named = namedScheduleOf(history_->plan().schedule)) equalSchedule_ = scheduleName(*named);
}

bool TimelineStages::follow() {
    const bool had = history_->ideal() != nullptr;
    history_->follow();
    return (history_->ideal() != nullptr) != had;
}

QString TimelineStages::detailsOf(int rank) const {
    if (!history_->isStage(rank) || scene_.theme.sparse) return {};
    const StageMemory& memory = history_->memoryOf(rank);
    return storedPeakText(numberText(memory.share(memory.peak()), memory.chunks() > 1 ? 0.1 : 1));
}

int TimelineStages::detailsWidth() const {
    if (!history_->any() || scene_.theme.sparse) return 0;
    return QFontMetrics(captionFont(scene_.theme))
               .horizontalAdvance(storedPeakText(history_->plan().chunks() > 1 ? QStringLiteral("00.0")
                                                                               : QStringLiteral("00"))) +
           scene_.theme.space(1);
}

QColor TimelineStages::memoryColour() const {
    return mixed(scene_.theme.panel, scene_.theme.line, 0.75);
}

void TimelineStages::addSwatches(std::vector<Swatch>& legend) const {
    if (scene_.layout.rows.empty()) return;
    const Theme& theme = scene_.theme;
    if (history_->any()) ScheduleMarks(history_->plan().schedule).addSwatches(legend, theme);
    if (outlinesPath()) legend.push_back({tr("Critical path"), pathColour(), Swatch::Look::Outlined});
    if (history_->any() && history_->plan().streams()) {
        if (!scene_.phases.test(static_cast<std::size_t>(Phase::Update)))
            legend.push_back(phaseSwatch(Phase::Update, scene_.nameOf(Phase::Update), theme));
        legend.push_back({tr("−2: weights are 2 updates old"), Qt::transparent});
    }
    const LaneRow& row = scene_.layout.rows.front();
    if (row.memory == 0) return;
    legend.push_back({tr("Stored activations"), memoryColour()});
    if (history_->memoryOf(row.rank).hasVersions())
        legend.push_back({tr("Weight versions"), theme.text, Swatch::Look::Dashed});
    if (row.ideal > 0 && history_->ideal())
        legend.push_back({tr("Ideal schedule"), mixed(theme.forward, theme.panel, 0.6)});
}

void TimelineStages::paintBehindLanes(QPainter& painter, LanePainter& lanePainter) {
    if (!history_->any()) return;
    paintBubbles(painter, lanePainter);
    paintIdealSchedules(painter, lanePainter);
    paintMemory(painter);
}

void TimelineStages::paintBubbleMarks(QPainter& painter) const {
    const std::int64_t begin = nsOf(scene_.window.begin), end = nsOf(scene_.window.end);
    const auto xOf = [this](std::int64_t moment) { return scene_.xOf(static_cast<double>(moment) * 1e-9); };
    for (const LaneRow& row : scene_.layout.rows) {
        const SpanLane* lane =
            row.lane == Lane::Compute && history_->isStage(row.rank) ? scene_.laneOf(row) : nullptr;
        if (!lane) continue;
        std::int64_t idleSince = begin;
        const auto markUpTo = [&](std::int64_t moment) {
            if (moment > idleSince)
                painter.fillRect(QRectF(xOf(idleSince), scene_.lanes().top() + row.top,
                                        xOf(moment) - xOf(idleSince), row.height),
                                 faded(scene_.theme.fault, 110));
        };
        for (const LaneSpan& span : lane->visible(begin, end)) {
            if (span.phase == Phase::Wait) continue;
            markUpTo(span.begin);
            idleSince = std::max(idleSince, span.end);
        }
        markUpTo(end);
    }
}

/// Hatches the time that a stage has for a step; spans are drawn over it.
void TimelineStages::paintBubbles(QPainter& painter, LanePainter& lanePainter) const {
    const QRect lanes = scene_.lanes();
    for (const LaneRow& row : scene_.layout.rows) {
        if (row.lane != Lane::Compute || !history_->isStage(row.rank)) continue;
        const auto steps =
            history_->statisticsOf(row.rank).between(nsOf(scene_.window.begin), nsOf(scene_.window.end) + 1);
        if (static_cast<double>(steps.size()) * kMinBubbleWidth > lanes.width()) continue;
        double drawnTo = lanes.left();
        for (const StageStep& step : steps) {
            const auto [begin, end] = history_->timeFor(step, row.rank);
            const double left = std::max(drawnTo, std::round(scene_.xOf(static_cast<double>(begin) * 1e-9)));
            const double right =
                std::min<double>(lanes.right() + 1, std::round(scene_.xOf(static_cast<double>(end) * 1e-9)));
            if (right <= left) continue;
            lanePainter.paintWaiting(painter, QRectF(left, row.top, right - left, row.height));
            drawnTo = right;
        }
    }
}

/// The visible steps of the pipeline that a rank belongs to, with their begin; none when they are too narrow.
std::vector<TimelineStages::StepBegin> TimelineStages::visibleSteps(int rank) const {
    const MeshShape& mesh = history_->plan().mesh;
    MeshPlace place = rondo::placeOf(mesh, Rank{rank});
    int first = std::numeric_limits<int>::max(), last = kNone;
    std::size_t most = 0;
    for (place.stage = 0; place.stage < mesh.pipeline; ++place.stage) {
        const auto steps = history_->statisticsOf(rankOf(mesh, place).value)
                               .between(nsOf(scene_.window.begin), nsOf(scene_.window.end) + 1);
        if (steps.empty()) continue;
        first = std::min<int>(first, steps.front().step);
        last = std::max<int>(last, steps.back().step);
        most = std::max(most, steps.size());
    }
    std::vector<StepBegin> visible;
    if (static_cast<double>(most) * kMinIdealWidth > scene_.lanes().width()) return visible;
    for (int step = first; step <= last; ++step)
        if (const auto begin = history_->beginOf(step, rank))
            visible.push_back({step, static_cast<double>(*begin) * 1e-9});
    return visible;
}

void TimelineStages::paintIdealSchedules(QPainter& painter, LanePainter& lanePainter) const {
    const IdealSchedule* ideal = history_->ideal();
    if (!ideal) return;
    const QRect lanes = scene_.lanes();
    std::map<int, std::vector<StepBegin>> pipelines;  // by the rank of the first stage
    for (const LaneRow& row : scene_.layout.rows) {
        if (row.ideal == 0 || !history_->isStage(row.rank)) continue;
        MeshPlace first = rondo::placeOf(history_->plan().mesh, Rank{row.rank});
        first.stage = 0;
        const auto [pipeline, isNew] = pipelines.try_emplace(rankOf(history_->plan().mesh, first).value);
        if (isNew) pipeline->second = visibleSteps(row.rank);

        const auto stage = static_cast<std::size_t>(history_->stageOf(row.rank));
        const QRectF place(lanes.left(), row.upper(), lanes.width(), row.ideal - 1);
        for (const StepBegin& one : pipeline->second) {
            const IdealSchedule::Step& step = ideal->step(one.step);
            const TimeWindow window = scene_.window.panned(-one.seconds);
            lanePainter.paintIdeal(painter, step.stages[stage].spans, window, place);
        }
    }
}

void TimelineStages::paintMemory(QPainter& painter) const {
    // All stages have the same scale, to be comparable.
    double most = 1;
    for (const LaneRow& row : scene_.layout.rows) {
        if (row.lane != Lane::Compute || !history_->isStage(row.rank)) continue;
        const StageMemory& memory = history_->memoryOf(row.rank);
        most = std::max({most, memory.share(memory.peak()), static_cast<double>(memory.peak().versions)});
    }
    if (const StagesSpec* stages = stagesOf(scene_.store->spec()))
        most = activationScale(most, stages->microBatches);
    for (const LaneRow& row : scene_.layout.rows)
        if (const SpanLane* lane = row.memory > 0 ? scene_.laneOf(row) : nullptr)
            paintMemoryOf(painter, row, *lane, most);
}

void TimelineStages::paintMemoryOf(QPainter& painter, const LaneRow& row, const SpanLane& lane,
                                   double most) const {
    const QRect lanes = scene_.lanes();
    const Theme& theme = scene_.theme;
    const StageMemory& memory = history_->memoryOf(row.rank);
    std::vector<LevelBox> boxes;
    levelBoxes(memory, lane, scene_.window, lanes.width(), boxes);
    const double floor = row.lower(), room = row.memory - 1;
    const auto heightOf = [&](double share) {
        return share > 0 ? std::max(1.0, std::round(share / most * room)) : 0;
    };
    const auto placeOf = [&](const LevelBox& box, double tall) {
        const double left = std::round(lanes.left() + box.left), right = std::round(lanes.left() + box.right);
        return QRectF(left, floor - tall, std::max(1.0, right - left), tall);
    };
    const QColor colour = memoryColour();
    for (const LevelBox& box : boxes)
        if (const double tall = heightOf(memory.share(box.level)); tall > 0)
            painter.fillRect(placeOf(box, tall), colour);
    if (!memory.hasVersions()) return;
    // Versions of the weights as a dashed line over the activations.
    for (const LevelBox& box : boxes) {
        const QRectF at = placeOf(box, heightOf(box.level.versions));
        for (double x = std::ceil(at.left() / 6) * 6; x < at.right(); x += 6)
            painter.fillRect(QRectF(x, at.top(), std::min(3.0, at.right() - x), 1.5), theme.text);
    }
}

QString TimelineStages::tipAt(QPoint point) const {
    const QRect lanes = scene_.lanes();
    const LaneRow* found = scene_.rowAt(point.y());
    if (!found || !history_->isStage(found->rank)) return {};
    const LaneRow& row = *found;
    if (point.x() < lanes.left()) {
        std::optional<double> idle;
        if (const auto& splits = scene_.verdict.timeSplit; row.rank < std::ssize(splits))
            idle = idleFractionOf(scene_.store->spec(), splits[static_cast<std::size_t>(row.rank)]);
        QString words = stageSummary(*history_, idle, row.rank);
        const RankNames names = scene_.names();
        if (!names.stages) words.prepend(rankName(row.rank, names) + QStringLiteral(": "));
        if (history_->ideal()) words += QLatin1Char('\n') + idealWords(*history_);
        return words;
    }
    const RowPart part = scene_.partAt(point.y());
    const SpanLane* lane = scene_.laneOf(row);
    if (part == RowPart::Lane || point.x() > lanes.right() || !lane) return {};
    const double seconds = scene_.secondsAt(point.x() + 0.5);
    return part == RowPart::Memory ? memoryTip(row, *lane, seconds) : idealTip(row, seconds);
}

QString TimelineStages::memoryTip(const LaneRow& row, const SpanLane& lane, double seconds) const {
    const auto spans = lane.spans();
    const auto next = std::partition_point(spans.begin(), spans.end(),
                                           [&](const LaneSpan& span) { return span.begin <= nsOf(seconds); });
    if (next == spans.begin()) return {};
    // In a gap the memory is as the previous span left it.
    const bool inGap = lane.visible(nsOf(seconds), nsOf(seconds) + 1).empty();
    const auto place = static_cast<std::size_t>(next - spans.begin()) - 1;
    const StageMemory& memory = history_->memoryOf(row.rank);
    StageLevel level;
    memory.each(lane, place, place + 1,
                [&](const LaneSpan&, const StageLevel& during, const StageLevel& after) {
                    level = inGap ? after : during;
                });
    QString words = tr("%1 stores the activations of %2 here (peak: %3)")
                        .arg(rankName(row.rank, scene_.names()), activationsWords(memory.share(level)),
                             numberText(memory.share(memory.peak()), memory.chunks() > 1 ? 0.1 : 1));
    if (memory.hasVersions())
        words +=
            tr("\nWeight versions (dashed): %1 (peak: %2)").arg(level.versions).arg(memory.peak().versions);
    return words;
}

QString TimelineStages::idealTip(const LaneRow& row, double seconds) const {
    const IdealSchedule* ideal = history_->ideal();
    if (!ideal) return {};
    const auto stage = static_cast<std::size_t>(history_->stageOf(row.rank));
    for (const StageStep& step :
         history_->statisticsOf(row.rank).between(nsOf(scene_.window.begin), nsOf(scene_.window.end) + 1)) {
        const auto begin = history_->beginOf(step.step, row.rank);
        if (!begin) continue;
        const std::int64_t at = nsOf(seconds) - *begin;
        const IdealSchedule::Step& whole = ideal->step(step.step);
        if (const auto [from, to] = whole.times[stage]; at < from || at >= to) continue;
        const auto& spans = whole.stages[stage].spans;
        const auto span = std::find_if(spans.begin(), spans.end(),
                                       [&](const LaneSpan& one) { return one.begin <= at && at < one.end; });
        QString words =
            tr("Ideal, step %1, %2: ").arg(stepNumber(step.step)).arg(rankWord(row.rank, scene_.names()));
        words += span != spans.end() ? tr("%1, %2").arg(passName(*span), durationText(span->seconds()))
                                     : tr("idle");
        words += tr("\nIdeal idle time of this stage: %1").arg(bubbleText(idleShare(whole.shares[stage])));
        return words + QLatin1Char('\n') + idealWords(*history_);
    }
    return {};
}

QString TimelineStages::idleTip(const SpanLane& lane, double seconds) const {
    if (lane.lane() != Lane::Compute || !history_->isStage(lane.rank())) return {};
    const std::int64_t at = nsOf(seconds);
    const auto spans = lane.spans();
    const auto next = std::partition_point(spans.begin(), spans.end(),
                                           [at](const LaneSpan& span) { return span.begin <= at; });
    if (next == spans.begin() || next == spans.end()) return {};
    return tr("%1 is idle for %2 before %3\nStep %4")
        .arg(rankName(lane.rank(), scene_.names()),
             durationText(static_cast<double>(next->begin - std::prev(next)->end) * 1e-9), passName(*next))
        .arg(stepNumber(next->step));
}

}  // namespace rondo::ui
