#include <algorithm>
#include <cmath>

#include "ui/kit/faults.h"
#include "ui/kit/regroupings.h"
#include "ui/run/store/fault_times.h"
#include "ui/views/timeline/timeline_parts.h"

namespace rondo::ui {

namespace {

/// The times of the faults that are marked on a row.
std::vector<FaultTime> faultsOfRow(const TimelineScene& scene, const LaneRow& row) {
    const auto& faults = scene.store->faults();
    // A rank without a communication lane has the faults of its links on the compute lane.
    const bool showsLinks =
        row.lane == Lane::Communication || !laneOf(*scene.store, row.rank, Lane::Communication);
    std::vector<FaultTime> times = timesOf(faults);
    std::erase_if(times, [&](const FaultTime& time) {
        const FaultHappened& fault = faults[time.fault];
        if (!isOfLink(fault.kind)) return fault.stamp.rank.value != row.rank || row.lane != Lane::Compute;
        return !showsLinks || (fault.stamp.rank.value != row.rank && fault.peer.value != row.rank);
    });
    return times;
}

}  // namespace

void paintFaultsOnLanes(QPainter& painter, const TimelineScene& scene) {
    const QRect lanes = scene.lanes();
    const auto xOf = [&](double seconds) { return scene.xOf(seconds); };
    paintRegroupings(painter, *scene.network, xOf, lanes, scene.theme, false);
    if (scene.store->faults().empty()) return;
    for (const LaneRow& row : scene.layout.rows) {
        const auto layout =
            FaultLayout::of(faultsOfRow(scene, row), xOf, scene.end(), lanes.left(), lanes.right() + 1.0);
        const double bar = std::clamp(std::round(row.height / 7.0), 1.0, 3.0);
        for (const FaultLayout::Band& band : layout.bands)
            painter.fillRect(QRectF(band.left, row.top, band.right - band.left, bar), scene.theme.fault);
        for (const FaultLayout::Line& line : layout.lines)
            painter.fillRect(QRectF(std::round(line.x), row.top, 2, row.height), scene.theme.fault);
    }
}

void paintFaultsOnOverview(QPainter& painter, const TimelineScene& scene, const QRectF& overview) {
    const auto xOf = [&](double seconds) {
        return overview.left() + seconds / scene.end() * overview.width();
    };
    const auto layout =
        FaultLayout::of(timesOf(scene.store->faults()), xOf, scene.end(), overview.left(), overview.right());
    for (const FaultLayout::Line& line : layout.lines)
        painter.fillRect(QRectF(std::round(line.x), overview.top() - 2, 2, overview.height() + 4),
                         scene.theme.fault);
    paintRegroupings(painter, *scene.network, xOf, overview.adjusted(0, -2, 0, 2), scene.theme, false);
}

std::vector<const FaultHappened*> visibleFaults(const TimelineScene& scene) {
    std::vector<const FaultHappened*> visible;
    for (const FaultHappened& fault : scene.store->faults()) {
        const double begin = secondsOf(fault.stamp.at);
        if (begin < scene.window.end && begin + fault.seconds >= scene.window.begin)
            visible.push_back(&fault);
    }
    return visible;
}

QString faultTipAt(const TimelineScene& scene, QPoint point) {
    const auto& faults = scene.store->faults();
    const LaneRow* row = scene.lanes().contains(point) ? scene.rowAt(point.y()) : nullptr;
    if (!row && !scene.ruler().contains(point)) return {};
    const auto times = row ? faultsOfRow(scene, *row) : timesOf(faults);
    const auto xOf = [&](double seconds) { return scene.xOf(seconds); };
    QStringList tips = regroupingTips(*scene.network, xOf, point.x());
    if (const auto which = faultsAt(times, xOf, scene.end(), point.x()); !which.empty())
        tips.prepend(faultTips(faults, which, scene.store->spec(), scene.names()));
    return tips.join(u'\n');
}

}  // namespace rondo::ui
