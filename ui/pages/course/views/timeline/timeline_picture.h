#pragma once

#include <QPainter>
#include <QRectF>
#include <optional>
#include <vector>

#include "ui/pages/course/views/stage_paint.h"
#include "ui/pages/course/views/timeline/timeline_slice.h"

namespace rondo::ui {

/// One run of a stage's timeline, with its place on the picture.
struct TimelineRun {
    struct Row {
        QString name;
        bool straggler = false;
        SliceLane lane;
        std::optional<double> peakBytes;  ///< of activations
        QRectF label, track, memory;
    };
    std::vector<Row> rows;            ///< by rank
    std::optional<SliceStart> start;  ///< empty if there is nothing to show yet
    double seconds = 0;               ///< that a track covers
    struct Fault {
        double time = 0;
        int rank = 0;
    };
    std::vector<Fault> faults;
    bool numbered = false;  ///< it has several micro-batches
    QRectF heading, tracks;
    QRectF axis;  ///< empty if it shares the axis of the next run

    double xOf(double time) const { return tracks.left() + time / seconds * tracks.width(); }
    /// The part of a row's track between two times.
    QRectF boxOf(const Row& row, double begin, double end) const {
        return {xOf(begin), row.track.top(), xOf(end) - xOf(begin), row.track.height()};
    }
};

/// Everything that a stage's timeline draws.
struct TimelinePicture {
    TimelineOptions options;
    std::vector<TimelineRun> runs;  ///< like those of the scene
    /// False if one run is so much faster that it needs its own time axis to be readable.
    bool sharedAxis = true;
    std::vector<StageLegendEntry> legend;
    QRectF legendBox, memoryTitle;
    double maxBytes = 0;  ///< the length of a full memory bar
    /// Only every nth row is labelled if the rows are too short for a label each.
    int nameStride = 1;
    bool fadesEarlierRun = true;
};

/// `theme` is the stage's, and `fromStep` overrides the view's option. The cost is in proportion to the spans
/// up to the last step that is shown.
TimelinePicture timelinePictureOf(const StageScene& scene, const QRectF& area, const Theme& theme,
                                  std::optional<int> fromStep = {});

/// `replay`: the fraction of the time axis to show.
void paintTimelinePicture(QPainter& painter, const TimelinePicture& picture, const StageScene& scene,
                          double replay, const Theme& theme);

/// Names the phases that can be seen, or the usual ones while there is no run.
std::vector<StageLegendEntry> timelineLegendOf(const TimelinePicture& picture, const Theme& theme);
QString timelineMemoryTitle();
/// The mark for the moment at which an asynchronous server applies a gradient.
StageLegendEntry serverUpdateLegendEntry(const Theme& theme);

}  // namespace rondo::ui
