#pragma once

#include <QHash>
#include <QPainter>
#include <QPixmap>
#include <QStaticText>
#include <QStringList>
#include <array>
#include <bitset>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "ui/kit/theme.h"
#include "ui/views/timeline/lane_columns.h"

namespace rondo::ui {

/// Draws lanes as flat boxes with a label where it fits: the micro-batch of a pipeline's pass, else the name
/// of the phase. Waiting is hatched. Measuring and laying out text is most of the cost of a frame, so keep
/// one painter for as long as the theme and the pixel ratio stay the same. Thread: GUI only.
class LanePainter {
  public:
    /// Wordings for a transfer or for a span with a bucket, longest first.
    using TransferLabel = std::function<QStringList(const LaneSpan&)>;
    using TimesBetween = std::function<PhaseTimes(std::int64_t from, std::int64_t to)>;

    /// `pixelRatio` 0: for vector output, without cached pixels.
    LanePainter(const Theme& theme, double pixelRatio);

    /// False if there is only one micro-batch, whose number would say nothing. Passes are named instead.
    void setNumbersPasses(bool numbers) { numbersPasses_ = numbers; }
    /// True if no schedule splits the backward pass. Its spans for the inputs and weights of each layer are
    /// then drawn as one.
    void setBackwardIsByLayer(bool byLayer) { backwardIsByLayer_ = byLayer; }
    /// A box for each span. `row` covers the time of `window`. Use paintColumns() if needsColumns(). Labels
    /// keep clear of the lowest `covered` pixels.
    void paintSpans(QPainter& painter, std::span<const LaneSpan> spans, const TimeWindow& window,
                    const QRectF& row, const TransferLabel& transferLabel = {}, int covered = 0);
    /// Only the transfers among the spans, without labels.
    void paintTransfers(QPainter& painter, std::span<const LaneSpan> spans, const TimeWindow& window,
                        const QRectF& row);
    void paintColumns(QPainter& painter, std::span<const std::int64_t> edges, const TimesBetween& times,
                      const TimeWindow& window, const QRectF& row);
    /// The ideal schedule above a lane, in faint colours.
    void paintIdeal(QPainter& painter, std::span<const LaneSpan> spans, const TimeWindow& window,
                    const QRectF& row);
    void paintWaiting(QPainter& painter, const QRectF& box);

    /// The phases that were drawn since the last call.
    std::bitset<kPhases> takeDrawnPhases() { return std::exchange(drawn_, {}); }

  private:
    /// Text of one size.
    struct Type {
        QFont font;
        double digit = 0;
        QHash<QString, QStaticText> texts;
    };
    /// Masks in the colour of the panel, which round the ends of a box.
    struct Caps {
        QPixmap left, right;
    };

    void paintBox(QPainter& painter, const QRectF& box, Phase phase);
    void paintFlat(QPainter& painter, const QRectF& box, Phase phase);
    const Caps& capsOf(int height);
    void chooseType(QPainter& painter, double rowHeight);
    void paintLabel(QPainter& painter, const LaneSpan& span, const QRectF& box,
                    const TransferLabel& transferLabel);
    bool drawIfItFits(QPainter& painter, const QRectF& box, const QString& text, double margin);

    const Theme& theme_;
    double pixelRatio_;
    bool numbersPasses_ = true, backwardIsByLayer_ = false;
    std::array<QColor, kPhases> inks_, idealColours_;
    QPixmap hatch_;
    std::map<int, Caps> caps_;   ///< by height
    std::map<int, Type> types_;  ///< by pixel size
    Type* type_ = nullptr;       ///< of the current row; null if it is too low for text
    std::vector<ColumnSlice> slices_;
    std::bitset<kPhases> drawn_;
};

}  // namespace rondo::ui
