#pragma once

#include <QPainter>
#include <vector>

#include "ui/kit/swatch_row.h"
#include "ui/run/store/lane_sums.h"

namespace rondo::ui {

inline double totalOf(const TimeSplit& split) {
    return split.compute + split.transfer + split.waiting;
}

TimeSplit& operator+=(TimeSplit& sum, const TimeSplit& split);

/// Lists the parts that occur in `shown`, the sum of what a view shows.
std::vector<Swatch> timeSplitLegend(const TimeSplit& shown, const RunStore& store, const Theme& theme);
/// "12% compute, 3% transfer, 85% waiting".
QString timeSplitText(const TimeSplit& split);

/// Divides a bar into compute, transfer and waiting. The parts show their percentage where it fits, in the
/// painter's font.
void paintTimeSplit(QPainter& painter, const QRectF& bar, const TimeSplit& split, const Theme& theme);

}  // namespace rondo::ui
