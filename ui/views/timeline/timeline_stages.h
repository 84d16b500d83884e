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
/// stage needs below it, bubbles hatched, and its peak memory below the name. Over the spans it outlines the
/// critical path or, without flushes, marks the updates and the age of each pass's weights.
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
    void paintOverLanes(QPainter& painter) const;
    /// A bar with the bytes of each stage's activations, to the right of the lanes.
    void paintPeaks(QPainter& painter) const;
    /// The outlined passes of the visible steps. Empty while a run is live, since its spans arrive late.
    std::vector<PlacedSpan> criticalPath() const;
    /// By how many updates the weights of a pass are stale; empty where that is not known, or with flushes.
    std::optional<std::int64_t> weightAge(const PlacedSpan& pass) const;
    QString weightAgeWords(const PlacedSpan& pass) const;
    /// The name of the published schedule that a manual order equals, if any.
    const QString& equalSchedule() const { return equalSchedule_; }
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
    QColor pathColour() const;
    bool outlinesPath() const;
    void paintUpdatesAndAges(QPainter& painter, const LaneRow& row, const SpanLane& lane) const;
    void paintBubbles(QPainter& painter, LanePainter& lanePainter) const;
    void paintIdealSchedules(QPainter& painter, LanePainter& lanePainter) const;
    void paintMemory(QPainter& painter) const;
    void paintMemoryOf(QPainter& painter, const LaneRow& row, const SpanLane& lane, double most) const;
    QString memoryTip(const LaneRow& row, const SpanLane& lane, double seconds) const;
    QString idealTip(const LaneRow& row, double seconds) const;

    const TimelineScene& scene_;
    std::optional<StageHistory> history_;
    QString equalSchedule_;
};

}  // namespace rondo::ui
