#pragma once

#include <QRectF>
#include <QWidget>
#include <bitset>
#include <memory>

#include "engine/results/time_shares.h"
#include "ui/kit/rank_words.h"
#include "ui/kit/theme.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/lane_sums.h"
#include "ui/views/timeline/lane_layout.h"
#include "ui/views/timeline/message_path.h"
#include "ui/views/timeline/schedule_figures.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

/// A sentence about the selection or an edit, from its longest wording to its shortest.
struct Remark {
    enum class Tone { Hint, Plain, Good, Bad };
    QStringList wordings = {};
    Tone tone = Tone::Plain;
    QColor inkIn(const Theme& theme) const;
};

/// What all parts of the timeline are drawn from: the run, its visible part, and the areas of the widget.
/// From top to bottom these are the head with the legend, the lanes, the links' traffic, the ruler and
/// a footer.
struct TimelineScene {
    const QWidget& widget;
    const Focus& focus;
    const RunStore* store = nullptr;    ///< the run, or the predicted step
    const RunStore* network = nullptr;  ///< has the links; differs only where `store` is RunStore::byClient()
    std::unique_ptr<AreaSums> sums;     ///< of `store`
    SpeedVerdict verdict;
    // Both need the pipeline's schedule, which takes too long to make for every frame.
    std::optional<double> textbookBubble;
    QString bubbleMeaning;
    bool predicted = false;
    bool following = true;     ///< the window moves with the latest steps
    bool grows = false;        ///< nothing is shown beyond the playhead
    bool marksBubble = false;  ///< the idle time of the stages is highlighted
    bool exported = false;     ///< it is drawn for an image, without controls
    Theme theme = Theme::light();
    TimeWindow window{0, 1};
    LaneLayout layout;
    std::vector<NetworkLink> tracks;  ///< the links whose traffic is shown
    int trackHeight = 0;
    std::bitset<kPhases> phases;  ///< that the legend lists
    int gutter = 0;               ///< width of the names at the left
    int legendLines = 0;          ///< below the head, in a narrow image
    QString title;                ///< of a schedule among others
    bool isStacked = false;       ///< below another timeline, whose ruler it shares
    int buttonWidth = 0;          ///< at the right end of the head
    int footerHeight = 0;
    std::optional<ScheduleFigures>
        figures;                    ///< of a predicted pipeline, where schedules are built or compared
    std::int64_t fullBarBytes = 0;  ///< the scale of the stages' peaks at the right, unless one is larger
    bool lanesChanged = true;       ///< they have to be drawn again

    QRect head() const;
    QRect lanes() const;  ///< without the gutter
    QRect links() const;  ///< likewise
    std::optional<NetworkLink> trackAt(int y) const;
    /// A low timeline on a projector has no ruler, and gives its height to the lanes.
    bool hasRuler() const {
        return !isStacked && (!theme.sparse || exported || widget.height() >= 12 * theme.fontPixels);
    }
    QRect ruler() const;
    int peaksWidth() const;  ///< to the right of the lanes

    double end() const;  ///< run seconds of the latest event, at least TimeWindow::kShortest
    double xOf(double seconds) const;
    double secondsAt(double x) const;
    const LaneRow* rowAt(int y) const;  ///< nullptr between rows
    RowPart partAt(int y) const;        ///< of the row at `y`
    const SpanLane* laneOf(const LaneRow& row) const { return ui::laneOf(*store, row.rank, row.lane); }
    /// Where a part of a rank's row lies in the widget; empty if it is not shown.
    QRectF placeOf(int rank, Lane lane, RowPart part = RowPart::Lane) const;
    QRectF placeOf(const PlacedSpan& span, RowPart part = RowPart::Lane) const;
    /// columnEdges() of the window.
    std::vector<std::int64_t> columns() const;
    /// Of the lanes. The verdict of a run with hosted clients names one of their hosts.
    std::optional<int> slowestRank() const {
        return store == network ? verdict.bottleneck.rank : std::nullopt;
    }
    RankNames names() const { return RankNames::of(*store); }
    /// The name of a phase in this run.
    QString nameOf(Phase phase) const;
};

QString forgottenWords();  ///< for the part of a lane that is no longer remembered

}  // namespace rondo::ui
