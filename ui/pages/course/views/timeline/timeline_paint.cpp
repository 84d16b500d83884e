#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "engine/base/quantity.h"
#include "engine/base/ticks.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/pages/course/views/timeline/timeline_picture.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Paints one run.
class TimelineRunPainter {
  public:
    TimelineRunPainter(QPainter& painter, const TimelinePicture& picture, const TimelineRun& run, bool before,
                       double replay, const Theme& theme)
        : painter_(painter),
          picture_(picture),
          run_(run),
          theme_(theme),
          before_(before),
          replaying_(replay < 1),
          now_(replay * run.seconds) {}

    void paintNames() {
        for (std::size_t i = 0; i < run_.rows.size(); i += static_cast<std::size_t>(picture_.nameStride)) {
            const TimelineRun::Row& row = run_.rows[i];
            const auto isOutage = [](const SliceBlock& block) { return block.outage.has_value(); };
            const bool marked = !before_ && (row.straggler || std::ranges::any_of(row.lane.blocks, isOutage));
            paintStageText(painter_, row.label, Qt::AlignLeft | Qt::AlignVCenter, row.name, theme_,
                           marked ? StageText::Strong : StageText::Label,
                           marked    ? theme_.faultText
                           : before_ ? theme_.mutedText
                                     : theme_.text);
        }
    }

    void paintPlaceholders() {
        for (const TimelineRun::Row& row : run_.rows) {
            paintStagePlaceholder(painter_, row.track, theme_);
            if (picture_.options.memory) paintStagePlaceholder(painter_, row.memory, theme_);
        }
    }

    void paintRows() {
        findNumberedPhases();
        for (const TimelineRun::Row& row : run_.rows) {
            for (const SliceBlock& block : row.lane.blocks) paintBlock(row, block);
            for (const SliceBlock& block : row.lane.hidden) paintHiddenTransfer(row, block);
            for (const double time : row.lane.applied) paintServerUpdate(row, time);
            if (row.peakBytes) paintMemory(row);
        }
        for (const TimelineRun::Fault& fault : run_.faults) paintFault(fault);
        if (!replaying_) return;
        painter_.setPen(QPen(theme_.accent, 2));
        const double x = run_.xOf(now_);
        painter_.drawLine(QLineF(x, run_.tracks.top() - 3, x, run_.tracks.bottom() + 3));
    }

    void paintAxis() {
        const QRectF& axis = run_.axis;
        const double tick = theme_.space(1);
        const QRectF line = axis.adjusted(0, tick + 1, 0, 0);
        paintStageText(painter_, line, Qt::AlignLeft | Qt::AlignTop, tr("Time"), theme_, StageText::Small,
                       theme_.mutedText);
        painter_.fillRect(QRectF(run_.tracks.left(), std::round(axis.top()), run_.tracks.width(), 1),
                          theme_.line);
        if (run_.seconds <= 0) return;
        const double step = tickStep(run_.seconds * 5 * theme_.fontPixels / run_.tracks.width(), 1);
        for (int i = 0; step > 0 && i * step <= run_.seconds * 1.0001; ++i) {
            const double x = std::min(std::round(run_.xOf(i * step)), run_.tracks.right() - 1);
            painter_.fillRect(QRectF(x, std::round(axis.top()), 1, tick), theme_.line);
            const QString text = i == 0 ? QStringLiteral("0") : timeText(i * step, step);
            const double width = stageTextWidth(theme_, StageText::Small, text);
            paintStageText(painter_,
                           {std::min(x - width / 2, axis.right() - width), line.top(), width, line.height()},
                           Qt::AlignHCenter | Qt::AlignTop, text, theme_, StageText::Small, theme_.mutedText);
        }
    }

  private:
    QColor shade(const QColor& colour) const {
        return before_ ? mixed(theme_.panel, colour, kBeforeOpacity) : colour;
    }

    /// The part of a block that the replay has reached, with a gap to its neighbours. It may be empty.
    QRectF reachedBox(const TimelineRun::Row& row, double begin, double end) const {
        if (begin >= now_) return {};
        const QRectF box = run_.boxOf(row, begin, std::min(end, now_));
        const double gap = std::min(1.0, box.width() / 12);
        return box.adjusted(gap, 0, -gap, 0);
    }

    void fillRounded(const QRectF& box, const QColor& colour) {
        const double radius = std::min({stageRadius(theme_), box.width() / 4, box.height() / 4});
        painter_.setPen(Qt::NoPen);
        painter_.setBrush(colour);
        painter_.drawRoundedRect(box, radius, radius);
    }

    bool fits(const QRectF& box, const QString& text, StageText style) const {
        return stageTextWidth(theme_, style, text) <= box.width() + 1 &&
               0.8 * stageLineHeight(theme_, style) <= box.height();
    }

    /// The blocks of one phase are all numbered, or none is.
    void findNumberedPhases() {
        if (!run_.numbered) return;
        for (const TimelineRun::Row& row : run_.rows)
            for (const SliceBlock& block : row.lane.blocks) {
                if (block.microBatch == kNone || block.begin <= 0 || block.end >= run_.seconds) continue;
                const QRectF box = run_.boxOf(row, block.begin, block.end).adjusted(1, 0, -1, 0);
                bool& all = numbered_.try_emplace(block.phase, true).first->second;
                all = all && fits(box, QString::number(block.microBatch), StageText::Small);
            }
    }

    void paintBlock(const TimelineRun::Row& row, const SliceBlock& block) {
        const QRectF box = reachedBox(row, block.begin, block.end);
        if (box.width() < 0.5) return;
        if (block.outage) return paintOutage(box, *block.outage);
        const QColor colour = block.phase == Phase::Wait ? theme_.wait : shade(theme_.colourOf(block.phase));
        fillRounded(box, colour);
        if (block.phase == Phase::Wait)
            paintHatch(painter_, box.adjusted(1, 1, -1, -1), theme_.waitHatch, theme_.space(2));
        const StageText style = block.dropped ? StageText::Strong : StageText::Small;
        // A layer's name stays above the transfer that may overlap with its pass.
        const QRectF room = block.layer.isEmpty() ? box : box.adjusted(0, 0, 0, -0.4 * box.height() - 1);
        if (const QString text = textOn(block, box); !text.isEmpty() && fits(room, text, style))
            paintStageText(painter_, room.adjusted(-2, 0, 2, 0), Qt::AlignCenter, text, theme_, style,
                           Theme::inkOn(colour));
    }

    QString textOn(const SliceBlock& block, const QRectF& box) const {
        if (!block.layer.isEmpty()) return block.layer;
        if (block.dropped && block.phase == Phase::BackwardInput)
            return firstFitting({tr("Gradient dropped"), tr("Dropped"), QStringLiteral("×")},
                                stageFont(theme_, StageText::Strong), box.width() - theme_.space(1));
        // Equally long transfers are both named, or neither is.
        const QString push = tr("Push"), pull = tr("Pull");
        if (block.direction != SliceBlock::Direction::Unknown &&
            fits(box.adjusted(2, 0, -2, 0), push, StageText::Small))
            return block.direction == SliceBlock::Direction::Push ? push : pull;
        const auto found = numbered_.find(block.phase);
        return found != numbered_.end() && found->second ? QString::number(block.microBatch) : QString();
    }

    /// A transfer that overlaps with a pass takes the lower part of its block.
    void paintHiddenTransfer(const TimelineRun::Row& row, const SliceBlock& block) {
        QRectF box = reachedBox(row, block.begin, block.end);
        if (box.width() < 0.5) return;
        box.setTop(std::round(box.bottom() - 0.4 * box.height()));
        painter_.fillRect(box.adjusted(-1, -2, 1, 0), theme_.panel);
        fillRounded(box, shade(theme_.communication));
    }

    void paintServerUpdate(const TimelineRun::Row& row, double time) {
        if (time > now_) return;
        const double side = std::min<double>(theme_.fontPixels, row.track.height());
        paintStageMark(painter_, {run_.xOf(time) - side / 2, row.track.center().y() - side / 2, side, side},
                       serverUpdateLegendEntry(theme_), theme_);
    }

    /// Its name leaves room for the fault's mark.
    void paintOutage(const QRectF& box, FaultKind kind) {
        fillRounded(box, theme_.faultSoft);
        const QString name = kind == FaultKind::Kill    ? tr("Killed")
                             : kind == FaultKind::Pause ? tr("Paused")
                                                        : tr("Down");
        const QRectF beside = box.adjusted(2 * theme_.fontPixels, 0, 0, 0);
        if (fits(beside, name, StageText::Strong))
            paintStageText(painter_, beside, Qt::AlignLeft | Qt::AlignVCenter, name, theme_,
                           StageText::Strong, theme_.faultText);
    }

    void paintFault(const TimelineRun::Fault& fault) {
        if (fault.time > now_) return;
        const QRectF& track = run_.rows[static_cast<std::size_t>(fault.rank)].track;
        const double x = run_.xOf(fault.time),
                     side = std::min<double>(theme_.fontPixels, 0.8 * track.height());
        painter_.fillRect(QRectF(x - 1, track.top(), 2, track.height()), theme_.fault);
        paintFaultMark(
            painter_,
            {std::min(x + side / 2, track.right() - side), track.center().y() - side / 2, side, side},
            theme_);
    }

    /// The bar shows the peak, or during a replay what the stage stores at that moment.
    void paintMemory(const TimelineRun::Row& row) {
        double fraction = replaying_ ? 0 : 1;
        for (const SliceLane::Stored& stored : row.lane.stored)
            if (replaying_ && stored.time <= now_) fraction = stored.fraction;
        const auto textOf = [](double bytes) { return quantityLabel(bytes, Quantity::Bytes); };
        const double textWidth = stageTextWidth(theme_, StageText::Strong, textOf(88.8e6)) + theme_.space(1);
        const double peakWidth =
            (row.memory.width() - textWidth) * *row.peakBytes / std::max(1.0, picture_.maxBytes);
        const double inset = row.memory.height() * 0.15;
        QRectF bar(row.memory.left(), row.memory.top() + inset, peakWidth, row.memory.height() - 2 * inset);
        fillRounded(bar, theme_.grid);
        bar.setWidth(peakWidth * fraction);
        fillRounded(bar, shade(theme_.good));
        if (picture_.nameStride == 1)
            paintStageText(painter_, row.memory.adjusted(peakWidth + theme_.space(1), 0, 0, 0),
                           Qt::AlignLeft | Qt::AlignVCenter, textOf(*row.peakBytes * fraction), theme_,
                           StageText::Strong, before_ ? theme_.mutedText : theme_.text);
    }

    QPainter& painter_;
    const TimelinePicture& picture_;
    const TimelineRun& run_;
    const Theme& theme_;
    const bool before_, replaying_;
    const double now_;
    std::map<Phase, bool> numbered_;
};

/// Beside the legend, it warns of two time scales, or says where the steps around a fault begin.
void paintTimeAxisRemark(QPainter& painter, const TimelinePicture& picture, const Theme& theme) {
    const double room = picture.legendBox.width() - theme.space(3) -
                        stageLegendSize(theme, picture.legend, picture.legendBox.width()).width();
    const auto write = [&](const QStringList& wordings, const QColor& colour) {
        paintStageText(painter, picture.legendBox, Qt::AlignLeft | Qt::AlignTop,
                       firstFitting(wordings, stageFont(theme, StageText::Small), room), theme,
                       StageText::Small, colour);
    };
    if (!picture.sharedAxis)
        return write({tr("The two runs have different time scales"), tr("Two time scales")}, theme.faultText);
    std::set<int> steps;
    for (const TimelineRun& run : picture.runs)
        if (run.start && !run.faults.empty()) steps.insert(run.start->step + 1);
    if (steps.size() == 1)
        write({tr("Time since the start of step %1").arg(*steps.begin()),
               tr("From step %1").arg(*steps.begin())},
              theme.mutedText);
}

}  // namespace

QString timelineMemoryTitle() {
    return tr("Activation memory");
}

StageLegendEntry serverUpdateLegendEntry(const Theme& theme) {
    return {tr("Asynchronous update"), theme.text, StageLegendEntry::Mark::Diamond};
}

void paintTimelinePicture(QPainter& painter, const TimelinePicture& picture, const StageScene& scene,
                          double replay, const Theme& theme) {
    painter.setRenderHint(QPainter::Antialiasing);
    paintStageLegend(painter, picture.legendBox, picture.legend, theme);
    paintTimeAxisRemark(painter, picture, theme);
    for (std::size_t i = 0; i < picture.runs.size(); ++i) {
        const TimelineRun& run = picture.runs[i];
        // The earlier run keeps its colours until there is a later one to look at.
        const bool before =
            picture.fadesEarlierRun && i + 1 < picture.runs.size() && picture.runs.back().start;
        paintRunHeading(painter, run.heading, scene.runs[i], before, theme);
        TimelineRunPainter runPainter(painter, picture, run, before, replay, theme);
        runPainter.paintNames();
        if (run.start)
            runPainter.paintRows();
        else
            runPainter.paintPlaceholders();
        if (!run.axis.isEmpty()) runPainter.paintAxis();
    }
    if (picture.options.memory)
        paintStageText(painter, picture.memoryTitle.adjusted(0, theme.space(1) + 1, 0, 0),
                       Qt::AlignLeft | Qt::AlignTop, timelineMemoryTitle(), theme, StageText::Small,
                       theme.mutedText);
}

}  // namespace rondo::ui
