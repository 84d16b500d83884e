#include <algorithm>
#include <cmath>
#include <set>

#include "ui/kit/phases.h"
#include "ui/kit/rank_words.h"
#include "ui/pages/course/views/timeline/timeline_picture.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

TimelineRun namedRowsOf(const StageRun& run, const TimelineOptions& options) {
    const RunSpec& spec = run.settings.spec();
    const int servers = options.servers ? traitsOf(spec).servers : 0;
    const int rows = std::min(static_cast<int>(spec.workers) + servers, kMaxTimelineLanes);
    TimelineRun shown;
    for (int rank = 0; rank < rows; ++rank) {
        const bool slow = std::ranges::any_of(spec.cluster.overrides, [rank](const WorkerOverride& one) {
            return one.worker == rank && one.speed < 1;
        });
        const bool onlyServer = servers == 1 && rank == spec.workers;
        shown.rows.push_back(
            {.name = onlyServer ? tr("Server") : rankName(rank, RankNames::of(spec)), .straggler = slow});
    }
    if (run.state != StageRun::State::Missing) shown.start = findSliceStart(*run.store, options);
    return shown;
}

/// Fewer steps of a much slower run leave the faster one readable. Beyond that, each gets its own scale.
/// With `faults`, the steps differ and none can be left out.
void chooseTimeScales(TimelinePicture& picture, bool faults) {
    constexpr double kMaxStepsOnAnAxis = 16;
    double slowest = 0, fastest = INFINITY;
    for (const TimelineRun& run : picture.runs) {
        if (!run.start) continue;
        slowest = std::max(slowest, run.start->meanStep);
        fastest = std::min(fastest, run.start->meanStep);
    }
    if (slowest <= 0) return;
    const double affordable = std::floor(kMaxStepsOnAnAxis * fastest / slowest),
                 wanted = picture.options.steps;
    picture.sharedAxis = affordable >= (faults ? wanted : 1);
    for (TimelineRun& run : picture.runs)
        run.seconds =
            picture.sharedAxis ? slowest * std::min(wanted, affordable) : run.start->meanStep * wanted;
}

void fillTimelineRows(TimelineRun& shown, const StageRun& run, const StageScene& scene, bool memory) {
    const double origin = shown.start->origin;
    for (int rank = 0; rank < std::ssize(shown.rows); ++rank) {
        TimelineRun::Row& row = shown.rows[static_cast<std::size_t>(rank)];
        row.lane = sliceLane(*run.store, rank, origin, shown.seconds);
        shown.numbered |=
            std::ranges::any_of(row.lane.blocks, [](const auto& one) { return one.microBatch > 0; });
        if (memory) row.peakBytes = scene.value("activation_bytes." + std::to_string(rank), run);
        if (row.peakBytes) addStoredActivations(row.lane, *run.store, rank, origin, shown.seconds);
    }
    for (const FaultHappened& fault : run.store->faults()) {
        if (fault.stamp.rank.value < 0 || fault.stamp.rank.value >= std::ssize(shown.rows)) continue;
        double time = secondsOf(fault.stamp.at) - origin;
        if (time < 0 || time > shown.seconds) continue;
        // A restart is announced at the start of its step, but the worker goes down later.
        const std::vector<SliceBlock>& blocks = shown.rows[fault.stamp.rank.index()].lane.blocks;
        const auto outage = std::ranges::find_if(
            blocks, [&](const SliceBlock& block) { return block.outage == fault.kind && block.end > time; });
        if (outage != blocks.end()) time = outage->begin;
        shown.faults.push_back({time, fault.stamp.rank.value});
    }
}

/// Places the rows from top to bottom, and gives them the height that the text leaves.
class TimelineLayout {
  public:
    TimelineLayout(TimelinePicture& picture, const StageScene& scene, const QRectF& area, const Theme& theme)
        : picture_(picture), scene_(scene), area_(area), theme_(theme) {
        for (const TimelineRun& run : picture.runs) {
            rows_ += static_cast<double>(run.rows.size());
            for (const TimelineRun::Row& row : run.rows)
                nameWidth_ = std::max(nameWidth_, stageTextWidth(theme, StageText::Strong, row.name));
        }
        nameWidth_ += theme.space(3);
        const double titleWidth = stageTextWidth(theme, StageText::Small, timelineMemoryTitle());
        if (picture.options.memory) memoryWidth_ = std::max(area.width() * 0.2, titleWidth + theme.space(4));
    }

    void place() {
        const double top = placeLegend();
        double fixed = 0, bands = 0;
        for (std::size_t i = 0; i < picture_.runs.size(); ++i) {
            fixed += headingHeight(i) + (hasAxis(i) ? axisHeight() : 0) + (i > 0 ? theme_.space(4) : 0);
            bands += noteBandHeight(i);
        }
        const double free = area_.bottom() - top - fixed, line = stageLineHeight(theme_, StageText::Label);
        // The rows come first, and notes then lie over them.
        const double bandShare = bands > 0 ? std::clamp((free - rows_ * (line + 2)) / bands, 0.0, 1.0) : 0;
        const double maxPitch = theme_.fontPixels * (picture_.runs.size() > 1 ? 4.6 : 6.0);
        pitch_ = std::clamp((free - bands * bandShare) / rows_, 2.0, maxPitch);
        picture_.nameStride = static_cast<int>(std::ceil(0.85 * line / pitch_));
        const double spare = std::max(0.0, free - bands * bandShare - pitch_ * rows_);
        const double air = spare / static_cast<double>(picture_.runs.size() + 1);
        double y = top;
        for (std::size_t i = 0; i < picture_.runs.size(); ++i)
            y = placeRun(i, y + air + (i > 0 ? theme_.space(4) : 0), noteBandHeight(i) * bandShare);
    }

  private:
    /// Returns where the runs begin.
    double placeLegend() {
        const double y = area_.top() + stageTitleHeight(theme_, scene_.title, area_.width());
        const double height = stageLegendSize(theme_, picture_.legend, area_.width()).height();
        picture_.legendBox = {area_.left(), y, area_.width(), height};
        return picture_.legendBox.bottom() + theme_.space(theme_.sparse ? 1 : 3);
    }

    double headingHeight(std::size_t run) const {
        return runHeadingHeight(theme_, scene_.runs[run], area_.width()) + theme_.space(2);
    }
    bool hasAxis(std::size_t run) const { return !picture_.sharedAxis || run + 1 == picture_.runs.size(); }
    double axisHeight() const { return stageLineHeight(theme_, StageText::Small) + theme_.space(2); }
    /// It follows the view's notes rather than the scene's, so that nothing moves when they appear.
    double noteBandHeight(std::size_t run) const {
        const bool noted = std::ranges::count(scene_.view.notes, scene_.runs[run].name, &LessonNote::run) > 0;
        return noted ? stageLineHeight(theme_, StageText::Strong) + 1.7 * theme_.fontPixels : 0;
    }

    /// Returns the bottom of the run.
    double placeRun(std::size_t index, double y, double noteBand) {
        TimelineRun& run = picture_.runs[index];
        run.heading = {area_.left(), y, area_.width(), headingHeight(index)};
        y = run.heading.bottom();
        const double left = area_.left() + nameWidth_, width = area_.width() - nameWidth_ - memoryWidth_;
        const double gap = std::min(0.18 * pitch_, 0.7 * theme_.fontPixels), inset = theme_.space(4);
        for (TimelineRun::Row& row : run.rows) {
            row.track = {left, std::round(y), width, std::round(pitch_ - gap)};
            row.label = {area_.left(), row.track.top(), nameWidth_, row.track.height()};
            if (memoryWidth_ > 0)
                row.memory = {row.track.right() + inset, row.track.top(), memoryWidth_ - inset,
                              row.track.height()};
            run.tracks |= row.track;
            y += pitch_;
        }
        y += noteBand;
        if (!hasAxis(index)) return y;
        run.axis = {area_.left(), y, nameWidth_ + width, axisHeight()};
        if (memoryWidth_ > 0)
            picture_.memoryTitle = {run.axis.right() + inset, y, memoryWidth_ - inset, axisHeight()};
        return run.axis.bottom();
    }

    TimelinePicture& picture_;
    const StageScene& scene_;
    const QRectF area_;
    const Theme& theme_;
    double rows_ = 0, nameWidth_ = 0, memoryWidth_ = 0, pitch_ = 0;
};

}  // namespace

std::vector<StageLegendEntry> timelineLegendOf(const TimelinePicture& picture, const Theme& theme) {
    constexpr double kVisibleFraction = 0.001;
    std::set<Phase> phases;
    bool serverUpdates = false;
    for (const TimelineRun& run : picture.runs)
        for (const TimelineRun::Row& row : run.rows) {
            serverUpdates |= !row.lane.applied.empty();
            if (!row.lane.hidden.empty()) phases.insert(Phase::Synchronise);
            for (const SliceBlock& block : row.lane.blocks)
                if (!block.outage && block.end - block.begin > kVisibleFraction * run.seconds)
                    phases.insert(block.phase);
        }
    if (phases.empty()) phases = {Phase::Forward, Phase::BackwardInput, Phase::Synchronise, Phase::Wait};
    std::vector<StageLegendEntry> legend;
    legend.reserve(phases.size());
    for (const Phase phase : phases)
        legend.push_back(
            {phaseName(phase, !phases.contains(Phase::BackwardWeight)), theme.colourOf(phase),
             phase == Phase::Wait ? StageLegendEntry::Mark::Waiting : StageLegendEntry::Mark::Box});
    if (serverUpdates) legend.push_back(serverUpdateLegendEntry(theme));
    return legend;
}

TimelinePicture timelinePictureOf(const StageScene& scene, const QRectF& area, const Theme& theme,
                                  std::optional<int> fromStep) {
    TimelinePicture picture{.options = timelineOptionsOf(scene.view).value_or(TimelineOptions{})};
    if (fromStep) picture.options.fromStep = fromStep;
    for (const StageRun& run : scene.runs) picture.runs.push_back(namedRowsOf(run, picture.options));
    chooseTimeScales(picture, std::ranges::any_of(scene.runs, [](const StageRun& run) {
                         return !run.store->faults().empty();
                     }));
    for (std::size_t i = 0; i < picture.runs.size(); ++i) {
        TimelineRun& run = picture.runs[i];
        if (run.start) fillTimelineRows(run, scene.runs[i], scene, picture.options.memory);
        for (const TimelineRun::Row& row : run.rows)
            picture.maxBytes = std::max(picture.maxBytes, row.peakBytes.value_or(0));
    }
    picture.legend = timelineLegendOf(picture, theme);
    TimelineLayout(picture, scene, area, theme).place();
    return picture;
}

}  // namespace rondo::ui
