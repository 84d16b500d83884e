#pragma once

#include <QPainter>
#include <vector>

#include "ui/kit/swatch_row.h"
#include "ui/views/timeline/lane_sums.h"

namespace rondo::ui {

inline double totalOf(const TimeSplit& split) {
    return split.compute + split.transfer + split.waiting;
}

/// A rank's split of [begin, end), in run seconds. Gaps between its spans count as waiting, except for
/// clients, which take no part in most rounds. Time whose spans are forgotten is left out.
TimeSplit timeSplitBetween(const RunStore& store, AreaSums& sums, int rank, double begin, double end);

TimeSplit& operator+=(TimeSplit& sum, const TimeSplit& split);

/// Lists the parts that occur in `shown`, the sum of what a view shows.
std::vector<Swatch> timeSplitLegend(const TimeSplit& shown, const RunStore& store, const Theme& theme);
/// "12% compute, 3% transfer, 85% waiting".
QString timeSplitText(const TimeSplit& split);

/// Divides a bar into compute, transfer and waiting. The parts show their percentage where it fits, in the
/// painter's font.
void paintTimeSplit(QPainter& painter, const QRectF& bar, const TimeSplit& split, const Theme& theme);

}  // namespace rondo::ui
