#pragma once

#include <QPainter>
#include <vector>

#include "ui/draw/theme.h"
#include "ui/schedules/race_track.h"
#include "ui/timeline/lane_painter.h"

namespace rondo::ui {

/// Draws the lane of a stage in the style of the timeline, with the bubble hatched.
class SchedulePainter {
  public:
    explicit SchedulePainter(const Theme& theme) : lanes_(theme, 0) {}
    /// `row` covers the time of `window`.
    void paint(QPainter& painter, const RaceTrack& track, int stage, const TimeWindow& window,
               const QRectF& row);

  private:
    LanePainter lanes_;
    std::vector<LaneSpan> spans_;
};

}  // namespace rondo::ui
