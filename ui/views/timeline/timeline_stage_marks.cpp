// TimelineStages: what is drawn over and beside the passes.
#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "engine/algorithms/pipeline/schedule_stream.h"
#include "ui/kit/number_text.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/timeline/pass_chains.h"
#include "ui/views/timeline/timeline_stages.h"

namespace rondo::ui {

namespace {

constexpr double kMinMarkedWidth = 7;  // pixels; narrower passes get no outline or mark

/// The steps that touch the window, or the predicted step.
std::vector<TimeWindow> stepsInWindow(const TimelineScene& scene) {
    if (scene.predicted) return {{0, scene.end()}};
    const auto& steps = scene.store->steps();
    if (steps.empty()) return {};
    const double margin = scene.window.length() / 1000;
    const std::size_t first = *stepIndexAt(steps, scene.window.begin + margin),
                      last = *stepIndexAt(steps, scene.window.end - margin);
    constexpr std::size_t kMaxSteps = 3;
    std::vector<TimeWindow> visible;
    for (std::size_t i = first; i <= last && last - first < kMaxSteps; ++i)
        visible.push_back({steps[i].begin, steps[i].seconds});
    return visible;
}

bool hasWidePasses(const TimelineScene& scene, const SpanLane& lane) {
    const auto spans = lane.visible(nsOf(scene.window.begin), nsOf(scene.window.end));
    return static_cast<double>(spans.size()) * kMinMarkedWidth < scene.lanes().width();
}

}  // namespace

/// Overlapped pairs have a frame in the colour of text.
QColor TimelineStages::pathColour() const {
    return history_->plan().schedule.hasOverlappedPairs() ? scene_.theme.fault : scene_.theme.text;
}

bool TimelineStages::outlinesPath() const {
    if (!history_->any() || history_->plan().streams() || history_->plan().mesh.pipeline < 2) return false;
    const RunStore& store = *scene_.store;
    const bool isSettled = scene_.predicted || store.over() || store.state() == RunState::Paused;
    return isSettled && !scene_.grows && !scene_.marksBubble && !scene_.isStacked &&
           !store.messages().empty() && !store.lanes().empty() &&
           hasWidePasses(scene_, store.lanes().front()) && !stepsInWindow(scene_).empty();
}

std::vector<PlacedSpan> TimelineStages::criticalPath() const {
    std::vector<PlacedSpan> passes;
    if (!outlinesPath()) return passes;
    for (const TimeWindow& step : stepsInWindow(scene_))
        std::ranges::copy(criticalPasses(*scene_.store, nsOf(step.begin), nsOf(step.end)),
                          std::back_inserter(passes));
    return passes;
}

std::optional<std::int64_t> TimelineStages::weightAge(const PlacedSpan& pass) const {
    if (!history_->isStage(pass.rank) || !history_->plan().streams() || !isPass(pass.span.phase)) return {};
    // The pipeline fills again wherever a run resumes or regroups.
    const RunStore& store = *scene_.store;
    const PipelineSchedule& schedule = history_->plan().schedule;
    const std::int64_t first = store.steps().empty() ? 0 : store.steps().front().step;
    if (store.worlds().size() > 1 || (first > 0 && pass.span.step < first + schedule.stageCount())) return {};
    return weightDelay(schedule, history_->stageOf(pass.rank), pass.span.step, pass.span.microBatch);
}

QString TimelineStages::weightAgeWords(const PlacedSpan& pass) const {
    const auto age = weightAge(pass);
    if (!age) return {};
    if (*age == 0) return tr("It uses the latest weights.");
    return tr("Its weights are %1 old when its gradient is applied.")
        .arg(countedText(*age, tr("1 update"), tr("%1 updates")));
}

void TimelineStages::paintUpdatesAndAges(QPainter& painter, const LaneRow& row, const SpanLane& lane) const {
    const Theme& theme = scene_.theme;
    const StagePlan& plan = history_->plan();
    QFont font = captionFont(theme);
    font.setPixelSize(std::clamp(row.height - 3, 1, font.pixelSize()));
    painter.setFont(font);
    for (const LaneSpan& span : lane.visible(nsOf(scene_.window.begin), nsOf(scene_.window.end))) {
        const PlacedSpan pass{row.rank, row.lane, span};
        QRectF box = scene_.placeOf(pass).translated(0, -scene_.lanes().top());
        const bool endsBatch = plan.updatesEachMicroBatch() || span.microBatch == plan.microBatches() - 1;
        // An update may take no time at all.
        if (span.phase == Phase::BackwardInput && endsBatch) {
            box.setRight(box.right() - theme.space(1) - 1);
            painter.fillRect(QRectF(box.right() - 1, box.top(), theme.space(1) + 1, box.height()),
                             theme.panel);
            painter.fillRect(QRectF(box.right(), box.top(), theme.space(1), box.height()), theme.update);
        }
        const std::int64_t age = weightAge(pass).value_or(0);
        const QString text = tr("−%1").arg(age);
        constexpr int kMinFontPixels = 9, kLabelsInBox = 4;  // the pass has its own label in the middle
        const bool fits =
            font.pixelSize() >= kMinFontPixels && box.width() >= kLabelsInBox * cachedTextWidth(text, font);
        if (age == 0 || !fits || !QRectF(scene_.lanes()).contains(scene_.placeOf(pass))) continue;
        painter.setPen(Theme::inkOn(theme.colourOf(span.phase)));
        drawCachedText(painter, box.adjusted(0, 0, -theme.space(1), 0), Qt::AlignRight | Qt::AlignVCenter,
                       text);
    }
}

void TimelineStages::paintOverLanes(QPainter& painter) const {
    if (!history_->any()) return;
    const QRect lanes = scene_.lanes();
    painter.save();
    painter.setClipRect(lanes.translated(0, -lanes.top()));
    for (const LaneRow& row : scene_.layout.rows) {
        const SpanLane* lane = row.lane == Lane::Compute ? scene_.laneOf(row) : nullptr;
        if (lane && history_->plan().streams() && !scene_.grows && hasWidePasses(scene_, *lane))
            paintUpdatesAndAges(painter, row, *lane);
    }
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setBrush(Qt::NoBrush);
    for (const PlacedSpan& pass : criticalPath()) {
        const QRectF box = scene_.placeOf(pass).intersected(QRectF(lanes).adjusted(-9, 0, 9, 0));
        if (box.width() < kMinMarkedWidth) continue;
        const double width = std::min(box.width(), box.height()) < 2 * kMinMarkedWidth ? 1 : 2,
                     inset = width / 2;
        painter.setPen(QPen(pathColour(), width));
        painter.drawRoundedRect(box.translated(0, -lanes.top()).adjusted(inset, inset, -inset - 1, -inset), 2,
                                2);
    }
    painter.restore();
}

void TimelineStages::paintPeaks(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    if (!scene_.figures || scene_.peaksWidth() == 0) return;
    const QRect lanes = scene_.lanes();
    const auto& peaks = scene_.figures->activationBytes;
    const auto full =
        static_cast<double>(std::max({std::int64_t{1}, scene_.fullBarBytes, scene_.figures->peakBytes()}));
    const double left = lanes.right() + theme.space(3), room = 2.5 * theme.fontPixels;
    painter.setFont(captionFont(theme));
    painter.setPen(theme.text);
    const double line = QFontMetricsF(painter.font()).height();
    for (const RankBand& band : scene_.layout.bands) {
        if (band.rank >= std::ssize(peaks)) continue;
        const auto bytes = static_cast<double>(peaks[static_cast<std::size_t>(band.rank)]);
        const double middle = lanes.top() + band.top + band.height / 2.0;
        const double height = std::min(band.height, theme.space(2));
        painter.fillRect(
            QRectF(left, std::round(middle - height / 2), std::ceil(room * bytes / full), height),
            memoryColour());
        if (scene_.layout.pitch >= painter.font().pixelSize() + 2)
            drawCachedText(painter,
                           QRectF(left + room + theme.space(1), middle - line / 2, scene_.peaksWidth(), line),
                           Qt::AlignVCenter, bytesText(bytes));
    }
}

}  // namespace rondo::ui
