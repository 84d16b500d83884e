#include "ui/pages/lab/step_pair_view.h"

#include <set>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/sources/playback.h"
#include "ui/run/store/run_forks.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

/// The bottleneck and the first other workers that do anything in this time.
std::set<int> ranksOfStepPair(const RunStore& store, double origin, double seconds) {
    constexpr std::size_t kMaxLanes = 8;
    std::set<int> ranks;
    const auto add = [&](int rank) {
        const SpanLane* lane = rank < store.workers() ? laneOf(store, rank, Lane::Compute) : nullptr;
        if (lane &&
            !lane->visible(std::llround(origin * 1e9), std::llround((origin + seconds) * 1e9)).empty())
            ranks.insert(rank);
    };
    if (const auto& report = store.result()) add(report->bottleneck.rank.value_or(0));
    for (int rank = 0; rank < store.workers() && ranks.size() < kMaxLanes; ++rank) add(rank);
    return ranks;
}

}  // namespace

StepPairView::StepPairView(const RunStore& store, const KeptRuns& kept, const Focus& focus)
    : store_(store), kept_(kept), focus_(focus) {
    setAccessibleName(tr("One step of the previous run and of this run"));
    connect(&kept, &KeptRuns::listChanged, this, qOverload<>(&QWidget::update));
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.state && store_.over()) takeStep();
    });
}

bool StepPairView::concerns(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.trains && !traits.outside && traits.stepsPerRound == 1 && traits.lockStep();
}

void StepPairView::takeStep() {
    if (ownSteps(store_).empty() || store_.state() == RunState::Failed || !concerns(store_.spec())) return;
    const auto previous = kept_.previous(store_);
    std::erase_if(steps_, [&](const Step& step) { return !previous || step.begun != previous->begun; });
    const StepPoint& step = typicalStep(store_);
    const double seconds = step.seconds - step.begin;
    // Behind a server, the first worker begins its step before the last one has finished the previous step.
    const auto first = findSliceStart(store_, {.steps = 1, .fromStep = step.step});
    const double origin =
        first && serversOf(store_.spec()) > 0 && !clientsOf(store_.spec()) ? first->origin : step.begin;
    TimelineRun lanes{.start = SliceStart{origin, seconds, seconds, step.step}, .seconds = seconds};
    for (const int rank : ranksOfStepPair(store_, origin, seconds))
        lanes.rows.push_back({.lane = sliceLane(store_, rank, origin, seconds)});
    if (lanes.rows.empty() || seconds <= 0) return;
    steps_.push_back({store_.started()->unixMilliseconds, settingsAsRun(store_), std::move(lanes)});
    update();
}

std::vector<const StepPairView::Step*> StepPairView::shownSteps() const {
    const auto previous = kept_.previous(store_);
    std::vector<const Step*> shown;
    for (const Step& step : steps_)
        if (previous && store_.hasRun() &&
            step.begun == (shown.empty() ? previous->begun : store_.started()->unixMilliseconds))
            shown.push_back(&step);
    return shown;
}

TimelinePicture StepPairView::picture() const {
    TimelinePicture picture;
    double seconds = 0;
    for (const Step* step : shownSteps())
        seconds = std::max(seconds, picture.runs.emplace_back(step->lanes).seconds);
    picture.legend = timelineLegendOf(picture, theme());
    const double gap = theme().space(2), line = stageLineHeight(theme(), StageText::Small);
    const QRectF area = QRectF(rect()).adjusted(gap, gap / 2, -gap, -gap / 4);
    picture.legendBox = {
        area.topLeft(),
        QSizeF(area.width(), stageLegendSize(theme(), picture.legend, area.width()).height())};
    const double left = area.left() + std::min<double>(theme().space(46), area.width() / 3);
    double top = picture.legendBox.bottom() + gap / 2;
    const double height = (area.bottom() - line - 2 * gap - top) / 2;
    for (TimelineRun& run : picture.runs) {
        run.seconds = seconds;
        run.heading = {area.left(), top, left - area.left() - gap, height};
        run.tracks = {left, top, area.right() - left, height};
        const double pitch = height / static_cast<double>(run.rows.size());
        for (TimelineRun::Row& row : run.rows) {
            row.track = {left, top, run.tracks.width(), 0.85 * pitch};
            top += pitch;
        }
        top += gap;
    }
    if (!picture.runs.empty())
        picture.runs.back().axis = {area.left(), area.bottom() - line - gap, area.width(), line + gap};
    return picture;
}

void StepPairView::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    const std::vector<const Step*> steps = shownSteps();
    if (steps.empty())
        return paintPlaceholder(painter, rect(),
                                {tr("After two runs whose workers synchronise in every step, one step of "
                                    "each appears here, on one time axis."),
                                 tr("After two runs, one step of each appears here.")},
                                theme());
    const TimelinePicture shown = picture();
    StageScene unlabelled;
    unlabelled.runs.resize(steps.size());
    paintTimelinePicture(painter, shown, unlabelled, 1, theme());
    for (std::size_t i = 0; i < steps.size(); ++i) {
        const TimelineRun& run = shown.runs[i];
        const RunSpec& spec = steps[i]->spec;
        const RunSpec other = i == 0 ? settingsAsRun(store_) : steps[0]->spec;
        const QString label = differenceLabel(spec, other, focus_.liarsHidden(), kept_.question()),
                      plain = i == 0 ? tr("Previous run") : tr("This run"),
                      time = durationText(steps[i]->lanes.seconds);
        QRectF line = run.heading;
        const auto write = [&](const QStringList& wordings, StageText style, const QColor& colour) {
            if (line.height() < stageLineHeight(theme(), style)) return;
            paintStageText(painter, line, Qt::AlignLeft | Qt::AlignTop,
                           firstFitting(wordings, stageFont(theme(), style), line.width()), theme(), style,
                           colour);
            line.setTop(line.top() + stageLineHeight(theme(), style));
        };
        write({label.isEmpty() ? plain : label, plain}, StageText::Strong, theme().text);
        write({tr("%1: %2").arg(stepTitle(spec, run.start.value_or(SliceStart{}).step), time), time},
              StageText::Small, theme().text);
        if (std::ssize(run.rows) < spec.workers)
            write({tr("%1 of %2 workers").arg(run.rows.size()).arg(spec.workers)}, StageText::Small,
                  theme().mutedText);
    }
}

}  // namespace rondo::ui
