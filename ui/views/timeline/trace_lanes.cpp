#include "ui/views/timeline/trace_lanes.h"

#include <algorithm>
#include <cmath>

#include "engine/spec/origin_traits.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/timeline/lane_columns.h"

namespace rondo::ui {

namespace {

bool waitsForOwnCpu(const SpanLane& lane, const LaneSpan& span) {
    return span.phase == Phase::Wait && span.peer == lane.rank();
}

/// Of a very long interval, the first spans stand for all.
double cpuFractionOf(const SpanLane& lane, std::int64_t from, std::int64_t to) {
    constexpr std::size_t kMaxSpans = 200;
    auto spans = lane.visible(from, to);
    if (spans.size() > kMaxSpans) {
        to = spans[kMaxSpans].begin;
        spans = spans.first(kMaxSpans);
    }
    std::int64_t ns = 0;
    for (const LaneSpan& span : spans)
        if (waitsForOwnCpu(lane, span))
            ns += std::max<std::int64_t>(0, std::min(to, span.end) - std::max(from, span.begin));
    return to > from ? static_cast<double>(ns) / static_cast<double>(to - from) : 0;
}

void paintLaneName(QPainter& painter, const TimelineScene& scene, const QString& name, int top, int height) {
    constexpr int kMinPixels = 8;
    QFont font = captionFont(scene.theme);
    if (height < kMinPixels) return;
    font.setPixelSize(std::min(font.pixelSize() - 1, height));
    painter.setFont(font);
    painter.setPen(scene.theme.mutedText);
    painter.drawText(QPointF(scene.gutter - cachedTextWidth(name, font) - scene.theme.space(1),
                             std::round(top + (height + QFontMetricsF(font).capHeight()) / 2)),
                     name);
}

}  // namespace

bool isDrawnInColumns(const TimelineScene& scene, const SpanLane& lane) {
    const auto isCrowded = [&](const SpanLane* one) {
        return one && needsColumns(one->visible(nsOf(scene.window.begin), nsOf(scene.window.end)).size(),
                                   scene.lanes().width());
    };
    if (!isRealJob(scene.store->spec().origin)) return isCrowded(&lane);
    return std::ranges::any_of(scene.layout.rows, [&](const LaneRow& row) {
        return row.lane == lane.lane() && isCrowded(scene.laneOf(row));
    });
}

bool hasCpuLanes(const RunStore& store) {
    constexpr std::size_t kMaxSearched = 50'000;
    return store.spec().origin == RunOrigin::Trace &&
           std::ranges::any_of(store.lanes(), [](const SpanLane& lane) {
               return std::ranges::any_of(lane.spans().first(std::min(+kMaxSearched, lane.spans().size())),
                                          [&](const LaneSpan& span) { return waitsForOwnCpu(lane, span); });
           });
}

int cpuLaneNamesWidth(const TimelineScene& scene) {
    return hasCpuLanes(*scene.store) ? static_cast<int>(cachedTextWidth(tr("GPU"), captionFont(scene.theme)))
                                     : 0;
}

LaneRow paintCpuLane(QPainter& painter, const TimelineScene& scene, LaneRow row) {
    const int height = std::min(row.height / 2 - 1, 2 * scene.theme.fontPixels);
    const QRect lanes = scene.lanes();
    const SpanLane& lane = *scene.laneOf(row);
    painter.fillRect(QRect(lanes.left(), row.top, lanes.width(), height), scene.theme.raised);
    for (int x = lanes.left(); x < lanes.right(); x += 2) {
        const double bar =
            std::round(height * cpuFractionOf(lane, nsOf(scene.secondsAt(x)), nsOf(scene.secondsAt(x + 2))));
        if (bar > 0) painter.fillRect(QRectF(x, row.top + height - bar, 2, bar), scene.theme.mutedText);
    }
    paintLaneName(painter, scene, tr("CPU"), row.top, height);
    row.top += height + 1;
    row.height -= height + 1;
    paintLaneName(painter, scene, tr("GPU"), row.top, height);
    return row;
}

}  // namespace rondo::ui
