#include "ui/views/timeline/lane_columns.h"

#include <algorithm>
#include <cmath>

namespace rondo::ui {

std::vector<std::int64_t> columnEdges(const TimeWindow& window, double width,
                                      std::span<const StepPoint> steps, double columnPixels) {
    const double length = window.length() * columnPixels / width;
    const auto first = static_cast<std::int64_t>(std::floor(window.begin / length)) - 1,
               last = static_cast<std::int64_t>(std::ceil(window.end / length)) + 1;
    std::vector<std::int64_t> edges;
    for (std::int64_t column = first; column <= last; ++column) {
        double edge = static_cast<double>(column) * length;
        if (const auto index = stepIndexAt(steps, edge)) {
            const StepPoint& step = steps[*index];
            const double nearest = edge - step.begin < step.seconds - edge ? step.begin : step.seconds;
            if (std::abs(nearest - edge) < length) edge = nearest;
        }
        if (edges.empty() || nsOf(edge) > edges.back()) edges.push_back(nsOf(edge));
    }
    return edges;
}

void stackColumn(const PhaseTimes& times, std::int64_t ns, int height, std::vector<ColumnSlice>& slices) {
    using enum Phase;
    slices.clear();
    std::int64_t sum = 0;
    int filled = 0;
    for (const Phase phase : {Preprocess, Partition, Load, Forward, Recompute, BackwardInput, BackwardWeight,
                              Compress, Update, Other, Evaluate, Synchronise, Wait}) {
        sum += times[static_cast<std::size_t>(phase)];
        const double fraction = std::min(1.0, static_cast<double>(sum) / static_cast<double>(ns));
        const int reached = static_cast<int>(std::lround(fraction * height));
        if (reached > filled) slices.push_back({phase, height - reached, reached - filled});
        filled = reached;
    }
}

}  // namespace rondo::ui
