#include "ui/views/timeline/timeline_scene.h"

#include <algorithm>
#include <cmath>

#include "engine/spec/origin_traits.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/swatch_row.h"
#include "ui/tr.h"
#include "ui/views/timeline/lane_columns.h"
#include "ui/views/timeline/transfer_labels.h"

namespace rondo::ui {

namespace {

/// A trace has one row for its steps and one for the time.
int rulerHeightOf(const TimelineScene& scene) {
    const int rows = scene.store && isRealJob(scene.store->spec().origin) ? 2 : 1;
    return scene.hasRuler() ? rows * scene.theme.space(4) : 0;
}

}  // namespace

QColor Remark::inkIn(const Theme& theme) const {
    if (tone == Tone::Hint) return theme.mutedText;
    return tone == Tone::Bad ? theme.faultText : theme.text;
}

int TimelineScene::peaksWidth() const {
    return figures && widget.width() >= 40 * theme.fontPixels ? 8 * theme.fontPixels : 0;
}

QRect TimelineScene::head() const {
    return {theme.space(2), 0, widget.width() - 2 * theme.space(2) - buttonWidth, chartHeadHeight(theme)};
}

QRect TimelineScene::lanes() const {
    const int top = head().height() * (1 + legendLines),
              bottom = widget.height() - footerHeight - rulerHeightOf(*this) - 3 -
                       trackHeight * static_cast<int>(tracks.size());
    return {gutter, top, std::max(1, widget.width() - theme.space(2) - gutter - peaksWidth()),
            std::max(1, bottom - top)};
}

QRect TimelineScene::links() const {
    const QRect area = lanes();
    return {area.left(), area.top() + std::min(area.height(), layout.contentHeight), area.width(),
            trackHeight * static_cast<int>(tracks.size())};
}

std::optional<NetworkLink> TimelineScene::trackAt(int y) const {
    const QRect area = links();
    if (y < area.top() || y > area.bottom()) return std::nullopt;
    return tracks[static_cast<std::size_t>((y - area.top()) / trackHeight)];
}

QRect TimelineScene::ruler() const {
    const QRect area = links();
    return {area.left(), area.top() + area.height() + 2, area.width(), rulerHeightOf(*this)};
}

std::vector<std::int64_t> TimelineScene::columns() const {
    // One step of a script or trace can have thousands of spans, and wide columns would blur its phases.
    constexpr double kFinePixels = 2, kMaxSteps = 20;
    const bool fine = isOutside(store->spec()) &&
                      static_cast<double>(store->steps().size()) * window.length() / end() < kMaxSteps;
    return columnEdges(window, lanes().width(), store->steps(), fine ? kFinePixels : kColumnPixels);
}

double TimelineScene::end() const {
    return std::max(store->duration(), TimeWindow::kShortest);
}

double TimelineScene::xOf(double seconds) const {
    const QRect area = lanes();
    return area.left() + window.xOf(seconds, area.width());
}

double TimelineScene::secondsAt(double x) const {
    const QRect area = lanes();
    return window.secondsAt(x - area.left(), area.width());
}

const LaneRow* TimelineScene::rowAt(int y) const {
    const int row = layout.rowAt(y - lanes().top());
    return row < 0 ? nullptr : &layout.rows[static_cast<std::size_t>(row)];
}

RowPart TimelineScene::partAt(int y) const {
    const int inLanes = y - lanes().top();
    return layout.partAt(layout.rowAt(inLanes), inLanes);
}

QRectF TimelineScene::placeOf(int rank, Lane lane, RowPart part) const {
    const QRect area = lanes();
    for (const LaneRow& row : layout.rows) {
        if (row.rank != rank || row.lane != lane) continue;
        const int top = part == RowPart::Ideal  ? row.upper()
                        : part == RowPart::Lane ? row.top
                                                : row.top + row.height;
        const int height = part == RowPart::Ideal  ? row.ideal
                           : part == RowPart::Lane ? row.height
                                                   : row.memory;
        return QRectF(area.left(), area.top() + top, area.width(), height);
    }
    return {};
}

QRectF TimelineScene::placeOf(const PlacedSpan& span, RowPart part) const {
    const QRectF row = placeOf(span.rank, span.lane, part);
    const double left = std::round(xOf(static_cast<double>(span.span.begin) * 1e-9)),
                 right = std::round(xOf(static_cast<double>(span.span.end) * 1e-9));
    return row.isEmpty() ? row : QRectF(left, row.top(), right - left, row.height());
}

namespace {

/// With the number of steps, if it is the same for all clients.
QString localTrainingName(const RunStore& store) {
    const std::int64_t steps = localStepsOfClient(store, 0);
    bool same = steps > 0;
    for (int client = 1; same && client < store.clients().count(); ++client)
        same = localStepsOfClient(store, client) == steps;
    return same ? tr("Local training, %1").arg(countedText(steps, tr("1 step"), tr("%1 steps")))
                : tr("Local training");
}

}  // namespace

QString TimelineScene::nameOf(Phase phase) const {
    // A recording may divide a client's training into a forward and a backward span.
    const auto isBackward = [](const LaneSpan& span) { return span.phase == Phase::BackwardInput; };
    const auto hasBackward = [&](const SpanLane& lane) {
        return std::ranges::any_of(lane.spans().first(std::min<std::size_t>(4, lane.spans().size())),
                                   isBackward);
    };
    if (phase == Phase::Forward && store->virtualTime() && traitsOf(store->spec()).trainsLocally() &&
        std::ranges::none_of(store->lanes(), hasBackward))
        return localTrainingName(*store);
    return phase == Phase::Synchronise
               ? transferName(store->transferIncludesWaiting())
               : phaseName(phase, !store->splitBackward() || !stagesOf(store->spec()));
}

QString forgottenWords() {
    return tr("Earlier spans are no longer kept");
}

}  // namespace rondo::ui
