#include <algorithm>
#include <cmath>
#include <utility>

#include "ui/draw/chart_text.h"
#include "ui/draw/strokes.h"
#include "ui/timeline/timeline_parts.h"
#include "ui/timeline/transfer_labels.h"

namespace rondo::ui {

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
    stages_.paintBehindLanes(painter, *painter_);
    drawSpans(painter);
    drawForgotten(painter);
    paintFaultsOnLanes(painter, scene_);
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
    for (const LaneRow& row : scene_.layout.rows) {
        const SpanLane* lane = scene_.laneOf(row);
        if (!lane) continue;
        const QRectF place(lanes.left(), row.top, lanes.width(), row.height);
        const LanePainter::TransferLabel label = [&](const LaneSpan& span) {
            return labels.label(row.rank, span);
        };
        const auto spans = lane->visible(nsOf(window.begin), nsOf(window.end));
        // An overlay would distort the proportions of columns, and hide compute behind its waits.
        if (row.overlay) {
            if (edges.empty() && !needsColumns(spans.size(), place.width()))
                painter_->paintTransfers(painter, spans, window, place);
            continue;
        }
        if (needsColumns(spans.size(), place.width())) {
            if (edges.empty()) edges = columnEdges(window, place.width(), store.steps());
            const auto times = [&](std::int64_t from, std::int64_t to) {
                return scene_.sums->timesOf(*lane, from, to);
            };
            painter_->paintColumns(painter, edges, times, window, place);
            continue;
        }
        const LaneRow* next = &row == &scene_.layout.rows.back() ? nullptr : &row + 1;
        const int covered = next && next->overlay ? next->height : 0;
        painter_->paintSpans(painter, spans, window, place, label, covered);
        if (const Span* open = store.underWay(row.rank, row.lane)) {
            LaneSpan soFar = LaneSpan::of(*open);
            soFar.end = std::min(soFar.end, nsOf(store.duration()));
            if (soFar.end > nsOf(window.begin))
                painter_->paintSpans(painter, {&soFar, 1}, window, place, label, covered);
        }
    }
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
