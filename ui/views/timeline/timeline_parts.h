#pragma once

#include <QPainter>
#include <QPixmap>
#include <QStringList>
#include <memory>
#include <optional>
#include <vector>

#include "ui/kit/swatch_row.h"
#include "ui/views/timeline/lane_painter.h"
#include "ui/views/timeline/timeline_scene.h"
#include "ui/views/timeline/timeline_stages.h"

// The parts of the timeline. Each is painted from the scene, in the source file of its name. TimelineView
// puts them together; the additions for pipelines are in timeline_stages.h.

namespace rondo::ui {

/// The row above the lanes: notes on what is visible, the legend, and an overview of the run with a link that
/// switches between the whole run and its latest steps.
class TimelineHead {
  public:
    TimelineHead(const TimelineScene& scene, const TimelineStages& stages) : scene_(scene), stages_(stages) {}

    /// `selection` describes the selected span, from its longest wording to its shortest. It replaces the
    /// legend, and the notes unless there is room for both.
    void paint(QPainter& painter, const Remark& selection);
    std::vector<Swatch> legend() const;
    // Both are empty if they weren't painted.
    QRectF overview() const { return overview_; }
    QRectF link() const { return link_; }
    QString tipAt(QPoint point) const;

  private:
    struct Note {
        QStringList wordings;
        QColor colour;
        QString tip;
    };
    std::vector<Note> notes() const;
    void addPredictedNotes(std::vector<Note>& notes) const;
    // Each of these paints at one end of `free` and takes its space from it.
    void paintTitle(QPainter& painter, QRectF& free) const;
    void paintPredictedChip(QPainter& painter, QRectF& free) const;
    void paintLegend(QPainter& painter, QRectF& free);
    void paintNote(QPainter& painter, QRectF& free, const Note& note);
    void placeNavigation(QRectF& free);
    void paintNavigation(QPainter& painter) const;
    void paintLegendLines(QPainter& painter) const;

    const TimelineScene& scene_;
    const TimelineStages& stages_;
    QRectF overview_, link_;
    std::vector<std::pair<QRectF, QString>> tips_;
};

/// The lanes of the shown ranks with their names. They are cached as an image, so that moving the cursor
/// doesn't draw them again.
class TimelineLanes {
  public:
    TimelineLanes(TimelineScene& scene, TimelineStages& stages) : scene_(scene), stages_(stages) {}
    void resetPainter() { painter_.reset(); }  ///< when the scene's theme has changed
    void paint(QPainter& painter);

  private:
    void draw(QPainter& painter);  ///< from the top of the first lane
    void drawSpans(QPainter& painter);
    void drawBoxes(QPainter& painter, const LaneRow& row, std::span<const LaneSpan> spans,
                   const LanePainter::TransferLabel& label);
    void drawEndedLanes(QPainter& painter) const;
    void drawCommonPast(QPainter& painter) const;
    void drawForgotten(QPainter& painter) const;

    TimelineScene& scene_;
    TimelineStages& stages_;
    QPixmap picture_;
    std::unique_ptr<LanePainter> painter_;  ///< for the present theme and pixel ratio
    double painterRatio_ = 0;
};

/// The names of the ranks, from the top of the first lane. The bottleneck and ranks with a visible fault are
/// marked. If the lanes are too low for all names, these ranks are named first.
void paintRankNames(QPainter& painter, const TimelineScene& scene, const TimelineStages& stages);
int rankNamesWidth(const TimelineScene& scene, const TimelineStages& stages);

// Each of the scene's tracks (timeline_links.cpp) shows a link's outgoing traffic above its axis, and the
// incoming traffic below. The height stands for the capacity or, if that is unknown, for the visible peak.
void paintLinkTracks(QPainter& painter, const TimelineScene& scene, const QRect& dirty);
int linkNamesWidth(const TimelineScene& scene);
QString linkTrackTipAt(const TimelineScene& scene, NetworkLink link, int x);

/// The row below the lanes: the number and duration of each step if a few are visible, else a time axis. It
/// also shows the time of the cursor.
void paintRuler(QPainter& painter, const TimelineScene& scene);

/// The remark on a well of its own, below the ruler.
void paintFooter(QPainter& painter, const TimelineScene& scene, const Remark& remark);

/// The selected interval, with a table of each rank's compute, transfer and waiting time in it.
class TimelineArea {
  public:
    explicit TimelineArea(const TimelineScene& scene) : scene_(scene) {}

    const std::optional<TimeWindow>& window() const { return window_; }
    void select(std::optional<TimeWindow> window) { window_ = window; }
    /// From one x of the widget to another; empty when they mean the same moment.
    std::optional<TimeWindow> between(int x, int otherX) const;

    void paint(QPainter& painter) const;
    /// The interval while it is being dragged, without the table.
    void paintBand(QPainter& painter, double left, double right) const;

  private:
    void paintTable(QPainter& painter) const;

    const TimelineScene& scene_;
    std::optional<TimeWindow> window_;
};

/// The span that was clicked or reached with the keys, and the messages that it received and sent. In a
/// pipeline, a pass brings its micro-batch's way through the stages, and a gap the passes that it waits for.
class ChosenSpan {
  public:
    ChosenSpan(const TimelineScene& scene, const TimelineStages& stages) : scene_(scene), stages_(stages) {}

    const std::optional<PlacedSpan>& span() const { return span_; }
    void choose(std::optional<PlacedSpan> span);
    const std::vector<PlacedSpan>& chain() const { return chain_; }
    /// The span at the other end of the message that it sent (`forth`) or received.
    std::optional<PlacedSpan> alongMessage(bool forth) const;
    /// From the longest to the shortest; empty if no span is selected.
    QStringList wordings() const;
    /// A frame around the span and, if `explains`, its chain or an arrow for each message.
    void paint(QPainter& painter, bool explains) const;

  private:
    void paintMessage(QPainter& painter, const Message& message) const;
    void paintChain(QPainter& painter) const;

    const TimelineScene& scene_;
    const TimelineStages& stages_;
    std::vector<PlacedSpan> chain_;
    std::optional<PlacedSpan> span_;
    std::optional<Message> sent_, received_;
};

/// A line with a head at `tip`, which stays visible on spans of any colour.
void paintTimelineArrow(QPainter& painter, QPointF tail, QPointF tip, const QColor& colour,
                        const Theme& theme);

/// The span at a point of the widget; nullptr in a gap and outside of the lanes.
const LaneSpan* spanAtPoint(const TimelineScene& scene, QPoint point);
/// The tool tip of a name, a lane or the ruler.
QString timelineTipAt(const TimelineScene& scene, const TimelineStages& stages, QPoint point);

// Faults (timeline_faults.cpp) are marked on the lanes of their worker. A link's fault is marked on the
// communication lanes of both its ends.
void paintFaultsOnLanes(QPainter& painter, const TimelineScene& scene);
void paintFaultsOnOverview(QPainter& painter, const TimelineScene& scene, const QRectF& overview);
/// The faults that begin or last in the window, in their order.
std::vector<const FaultHappened*> visibleFaults(const TimelineScene& scene);
QString faultTipAt(const TimelineScene& scene, QPoint point);

}  // namespace rondo::ui
