#pragma once

#include <QPainter>
#include <optional>
#include <vector>

#include "ui/kit/swatch_row.h"
#include "ui/views/timeline/lane_painter.h"
#include "ui/views/timeline/stage_history.h"
#include "ui/views/timeline/timeline_scene.h"

namespace rondo::ui {

/// What the timeline adds for the stages of a pipeline: the ideal schedule above a lane, the memory that the
/// stage needs below it, bubbles hatched, and its peak memory below the name.
class TimelineStages {
  public:
    explicit TimelineStages(const TimelineScene& scene) : scene_(scene) {}

    /// Call it first, and whenever the scene shows another run.
    void reset();
    /// Reads new events. True when all lanes have to be drawn again.
    bool follow();
    const StageHistory& history() const { return *history_; }

    /// A second line for the name of a stage, with its peak of stored activations; empty for other ranks.
    QString detailsOf(int rank) const;
    int detailsWidth() const;  ///< 0 without stages
    /// Adds the visible memory and ideal schedule to the legend.
    void addSwatches(std::vector<Swatch>& legend) const;
    /// Everything behind the spans.
    void paintBehindLanes(QPainter& painter, LanePainter& lanePainter);
    /// Colours the gaps between the spans of each stage, over everything else.
    void paintBubbleMarks(QPainter& painter) const;

    /// For names, ideal schedules and memory; empty elsewhere.
    QString tipAt(QPoint point) const;
    /// For a gap between two spans. Only simulated runs publish waits as spans.
    QString idleTip(const SpanLane& lane, double seconds) const;

  private:
    struct StepBegin {
        int step = 0;
        double seconds = 0;
    };
    std::vector<StepBegin> visibleSteps(int rank) const;
    QColor memoryColour() const;
    void paintBubbles(QPainter& painter, LanePainter& lanePainter) const;
    void paintIdealSchedules(QPainter& painter, LanePainter& lanePainter) const;
    void paintMemory(QPainter& painter) const;
    void paintMemoryOf(QPainter& painter, const LaneRow& row, const SpanLane& lane, double most) const;
    QString memoryTip(const LaneRow& row, const SpanLane& lane, double seconds) const;
    QString idealTip(const LaneRow& row, double seconds) const;

    const TimelineScene& scene_;
    std::optional<StageHistory> history_;
};

}  // namespace rondo::ui
