#include <QPainter>
#include <algorithm>

#include "ui/pages/course/views/stage_views.h"
#include "ui/pages/course/views/timeline/timeline_picture.h"

namespace rondo::ui {

namespace {

bool isTimelineTarget(const SliceBlock& block, const std::string& target) {
    if (target == "waiting") return block.phase == Phase::Wait && !block.outage;
    if (target == "transfer") return block.phase == Phase::Synchronise;
    if (target == "forward") return block.phase == Phase::Forward;
    if (target == "backward")
        return block.phase == Phase::BackwardInput || block.phase == Phase::BackwardWeight;
    if (target == "dropped") return block.dropped;
    return target == "compute" && isPass(block.phase);
}

/// The stretches of a row that a note could mean. Passes of different steps stay apart.
std::vector<QRectF> targetStretches(const TimelineRun& run, const TimelineRun::Row& row,
                                    const std::string& target) {
    std::vector<QRectF> stretches;
    const SliceBlock* previous = nullptr;
    for (const SliceBlock& block : row.lane.blocks) {
        if (!isTimelineTarget(block, target)) continue;
        const QRectF box = run.boxOf(row, block.begin, block.end);
        if (previous && previous->step == block.step && box.left() - stretches.back().right() < 1)
            stretches.back() |= box;
        else
            stretches.push_back(box);
        previous = &block;
    }
    // A server computes only its updates.
    if (stretches.empty() && target == "compute")
        for (const SliceBlock& block : row.lane.blocks)
            if (block.phase == Phase::Update) stretches.push_back(run.boxOf(row, block.begin, block.end));
    return stretches;
}

/// The widest stretch, or the one that shares most of the time of `above`. Of nearly equal ones, the first.
QRectF bestStretch(const std::vector<QRectF>& stretches, const QRectF& above) {
    constexpr double kMinVisibleWidth = 1;
    QRectF best;
    double bestScore = 0;
    for (const QRectF& box : stretches) {
        const double shared = std::min(box.right(), above.right()) - std::max(box.left(), above.left());
        const double score = box.width() + 100 * std::max(0.0, shared);
        if (box.width() < kMinVisibleWidth || score <= 1.03 * bestScore) continue;
        best = box;
        bestScore = score;
    }
    return best;
}

/// The time between two updates of an asynchronous worker that encloses the most updates by the others. The
/// worker pulls its weights after the first, so the gradient of the second misses all of them.
QRectF stalestStretch(const TimelineRun& run, const TimelineRun::Row& row) {
    const std::vector<double>& own = row.lane.applied;
    QRectF stalest;
    std::ptrdiff_t maxMissed = 0;
    for (std::size_t i = 1; i < own.size(); ++i) {
        const auto isMissed = [&](double time) { return own[i - 1] < time && time < own[i]; };
        std::ptrdiff_t missed = 0;
        for (const TimelineRun::Row& other : run.rows)
            missed += std::ranges::count_if(other.lane.applied, isMissed);
        if (missed <= maxMissed) continue;
        maxMissed = missed;
        stalest = run.boxOf(row, own[i - 1], own[i]);
    }
    return stalest;
}

/// What a note on one row points at. `above` is its target in the rows above.
QRectF targetInRow(const TimelineRun& run, const TimelineRun::Row& row, const std::string& target,
                   const QRectF& above) {
    if (target == "memory") return row.peakBytes > 0 ? row.memory : QRectF();
    if (target == "staleness") return stalestStretch(run, row);
    return bestStretch(targetStretches(run, row, target), above);
}

/// The parts of a row that may have text. Each is narrower than its block, so that no note goes inside it.
void addTextAreas(std::vector<QRectF>& areas, const TimelineRun& run, const TimelineRun::Row& row) {
    constexpr double kMinTextWidth = 8;
    const auto add = [&](const QRectF& box) {
        if (box.width() >= kMinTextWidth) areas.push_back(box.adjusted(2, 0, -2, 0));
    };
    add(row.label);
    add(row.memory);
    for (const SliceBlock& block : row.lane.blocks)
        if (block.dropped || block.outage || block.direction != SliceBlock::Direction::Unknown ||
            (run.numbered && block.microBatch != kNone))
            add(run.boxOf(row, block.begin, block.end));
}

/// One or two runs on one time axis (engine/lessons/views/timeline_options.h).
class StageTimeline final : public StageView {
  public:
    QRectF anchorOf(const LessonNote& note) const override {
        const TimelineRun* run = shownRun(note);
        if (!run) return {};
        if (note.target == "step") return bracketBelow(*run, run->xOf(0), run->xOf(run->start->firstStep));
        if (note.target == "fault") return faultAnchor(*run);
        const auto ranks = ranksOfNote(note);
        if (!ranks || ranks->last >= std::ssize(run->rows)) return {};
        QRectF anchor;
        double sharedLeft = 0, sharedRight = width();
        for (int rank = ranks->first; rank <= ranks->last; ++rank) {
            const TimelineRun::Row& row = run->rows[static_cast<std::size_t>(rank)];
            const QRectF box = targetInRow(*run, row, note.target, anchor);
            if (box.isEmpty()) return {};
            anchor |= box;
            sharedLeft = std::max(sharedLeft, box.left());
            sharedRight = std::min(sharedRight, box.right());
        }
        // Staggered workers wait at different times, and the outline should contain nothing but waiting.
        if (note.target == "waiting" && sharedRight - sharedLeft > stageTheme().fontPixels) {
            anchor.setLeft(sharedLeft);
            anchor.setRight(sharedRight);
        }
        return markOf(note) == NoteMark::Bracket ? bracketBelow(*run, anchor.left(), anchor.right()) : anchor;
    }

    bool isBlank() const override {
        return std::ranges::none_of(picture_.runs,
                                    [](const TimelineRun& run) { return run.start.has_value(); });
    }

    double replaySeconds() const override { return isBlank() ? 0 : 5; }
    bool showsMoments() const override { return true; }

  private:
    void refresh() override {
        std::optional<int> step;
        for (std::size_t i = 0; i < scene().runs.size(); ++i) {
            const auto& steps = scene().runs[i].store->steps();
            if (const auto moment = momentIn(i); moment && !steps.empty())
                step = steps[*stepIndexAt(steps, *moment)].step;
        }
        picture_ = timelinePictureOf(scene(), stageArea(), stageTheme(), step);
        picture_.fadesEarlierRun = !momentIn(0);
    }

    void paintPlayhead(QPainter& painter, std::size_t index) const {
        const TimelineRun& run = picture_.runs[index];
        const std::optional<double> moment = momentIn(index);
        if (!moment || !run.start || *moment < run.start->origin || *moment > run.start->origin + run.seconds)
            return;
        const double x = run.xOf(*moment - run.start->origin), overhang = stageTheme().space(1);
        const QLineF line(x, run.tracks.top() - overhang, x, run.tracks.bottom() + overhang);
        painter.setPen(QPen(stageTheme().panel, 3 * stageTheme().lineWidth));
        painter.drawLine(line);
        painter.setPen(QPen(stageTheme().text, 1.5 * stageTheme().lineWidth));
        painter.drawLine(line);
    }

    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        paintStageTitle(painter, stageArea(), scene().title, stageTheme());
        paintTimelinePicture(painter, picture_, scene(), replayPosition(), stageTheme());
        for (std::size_t i = 0; replayPosition() >= 1 && i < picture_.runs.size(); ++i)
            paintPlayhead(painter, i);
    }

    /// Durations in the last row get a bracket, which leaves the outline to waiting and faults.
    NoteMark markOf(const LessonNote& note) const override {
        if (note.target == "step") return NoteMark::Bracket;
        const TimelineRun* run = shownRun(note);
        const auto ranks = ranksOfNote(note);
        const bool lastRow = run && ranks && ranks->first + 1 == std::ssize(run->rows);
        const bool duration = note.target != "waiting" && note.target != "memory";
        return lastRow && duration ? NoteMark::Bracket : NoteMark::Outline;
    }

    std::vector<QRectF> keepClear() const override {
        std::vector<QRectF> areas{QRectF(stageArea().topLeft(), picture_.legendBox.bottomRight()),
                                  picture_.memoryTitle};
        for (const TimelineRun& run : picture_.runs) {
            areas.insert(areas.end(), {run.heading, run.tracks, run.axis});
            for (const TimelineRun::Row& row : run.rows) addTextAreas(areas, run, row);
        }
        return areas;
    }

    const TimelineRun* shownRun(const LessonNote& note) const {
        for (std::size_t i = 0; i < picture_.runs.size(); ++i)
            if (scene().runs[i].name == note.run && picture_.runs[i].start) return &picture_.runs[i];
        return nullptr;
    }

    QRectF bracketBelow(const TimelineRun& run, double left, double right) const {
        const double unit = stageTheme().fontPixels;
        const double width = std::max(3.0, std::min(right, run.tracks.right()) - left - 2);
        return {left + 1, run.tracks.bottom() + 0.45 * unit, width, 0.5 * unit};
    }

    QRectF faultAnchor(const TimelineRun& run) const {
        if (run.faults.empty()) return {};
        const TimelineRun::Fault& fault = run.faults.front();
        const TimelineRun::Row& row = run.rows[static_cast<std::size_t>(fault.rank)];
        QRectF box = run.boxOf(row, fault.time, run.seconds);
        box.setWidth(std::max(2.0, std::min(box.width(), 1.8 * stageTheme().fontPixels)));
        return box;
    }

    TimelinePicture picture_;
};

}  // namespace

StageView* makeTimelineView(std::string_view kind) {
    return kind == "timeline" ? new StageTimeline : nullptr;
}

}  // namespace rondo::ui
