#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "ui/run/store/lane_sums.h"
#include "ui/run/store/step_history.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

// A lane with too many spans to draw is divided into columns. Each column stacks the phases by the exact
// fraction of its time that they take.

/// True if `spans` boxes would be too narrow to tell apart in `width` pixels.
inline bool needsColumns(std::size_t spans, double width) {
    return static_cast<double>(spans) * 2.5 > width;
}

inline constexpr double kColumnPixels = 28;

/// The edges of the columns that cover a window, in ns. They stay in place while the window is panned. An
/// edge moves to the end of a step nearby, so that equal steps give equal columns.
std::vector<std::int64_t> columnEdges(const TimeWindow& window, double width,
                                      std::span<const StepPoint> steps = {},
                                      double columnPixels = kColumnPixels);

/// One phase in a column, in whole pixels from its top.
struct ColumnSlice {
    Phase phase = Phase::Forward;
    int top = 0, height = 0;
};
/// The slices of a column that lasts `ns`: compute at the bottom, then transfer, then waiting. Time without a
/// span stays empty, at the top.
void stackColumn(const PhaseTimes& times, std::int64_t ns, int height, std::vector<ColumnSlice>& slices);

}  // namespace rondo::ui
