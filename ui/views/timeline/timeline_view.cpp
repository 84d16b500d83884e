#include "ui/views/timeline/timeline_view.h"

#include <QPaintEvent>
#include <QPainter>
#include <QToolTip>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/spec/origin_traits.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/strokes.h"
#include "ui/run/store/fault_times.h"
#include "ui/run/store/run_forks.h"
#include "ui/views/timeline/shown_ranks.h"

namespace rondo::ui {

namespace {

/// Thin lanes without names are better than a sample of the ranks, except on a projector.
int minPitchIn(const Theme& theme) {
    return theme.sparse ? 2 * LaneLayout::kMinPitch - 2 : LaneLayout::kMinPitch;
}

}  // namespace

TimelineView::TimelineView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent),
      run_(store),
      focus_(focus),
      verdicts_(VerdictFeed::shared(store, focus)),
      shown_(store),
      scene_{.widget = *this, .focus = focus},
      stages_(scene_),
      lanes_(scene_, stages_),
      head_(scene_, stages_),
      area_(scene_),
      chosen_(scene_, stages_) {
    setFocusPolicy(Qt::StrongFocus);
    setMouseTracking(true);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Timeline of all workers"));
    setAccessibleDescription(
        tr("Shows when each worker computes, transfers data and waits. F shows the whole run, and End the "
           "latest steps. Up and Down select a worker. Comma and full stop move between steps, or between "
           "spans once one is selected. The bracket keys follow a span's message. Drag with Shift to sum up "
           "an interval."));
    connect(&run_, &RunStore::changed, this, &TimelineView::onChanged);
    connect(verdicts_.get(), &VerdictFeed::changed, this, &TimelineView::onVerdict);
    connect(&shown_, &ShownRun::changed, this, &TimelineView::onShownChanged);
    connect(&focus_, &Focus::cursorChanged, this, [this] { update(scene_.ruler()); });
    connect(&focus_, &Focus::instantChanged, this, &TimelineView::onCursor);
    connect(&focus_, &Focus::selectionChanged, this, &TimelineView::addSelectedLink);
    connect(&focus_, &Focus::selectionChanged, this, &TimelineView::layoutLanes);
    showStore(run_);
}

void TimelineView::themeChanged() {
    scene_.theme = theme();
    lanes_.resetPainter();
    layoutLanes();
}

void TimelineView::setShowsPredictions(bool shows) {
    if (std::exchange(showsPredictions_, shows) != shows) onShownChanged();
}

void TimelineView::setInvites(bool toRun) {
    if (invites_ == toRun) return;
    invites_ = toRun;
    update();
}

void TimelineView::setPreparing(bool on) {
    if (std::exchange(isPreparing_, on) != on) update();
}

void TimelineView::prepareExport() {
    scene_.exported = true;
    invites_ = false;
    predictor_.finish();
    layoutLanes();
}

void TimelineView::mirror(const TimelineView& shown) {
    if (width() < 60 * scene_.theme.fontPixels) scene_.legendLines = 2;
    setShowsPredictions(shown.showsPredictions_);
    shown_.mirror(shown.shown_);
    prepareExport();
    addedLinks_ = shown.addedLinks_;
    if (!shown.predictor_.pending()) busiestLink_ = shown.busiestLink_;
    layoutLanes();
    if (shown.predictor_.pending()) return;
    setWindow(shown.scene_.window);
    area_.select(shown.area_.window());
    chosen_.choose(shown.chosen_.span());
}

QSize TimelineView::pictureSize() const {
    constexpr std::size_t kMaxRanks = 16;
    const int line = scene_.theme.fontPixels;
    if (scene_.layout.bands.empty()) return {0, 12 * line};
    const auto ranks = static_cast<int>(std::min(scene_.layout.bands.size(), kMaxRanks));
    return {width() * 3 / 4, height() - scene_.lanes().height() + ranks * line * (stages().any() ? 4 : 2)};
}

void TimelineView::onShownChanged() {
    if (wantsPrediction())
        return predictor_.start(*shown_.preview(), [this](std::shared_ptr<const PredictedStep> step) {
            prediction_.swap(step);  // the previous one lives until nothing refers to it
            showStore(prediction_->events);
        });
    if (predictor_.pending() || scene_.predicted) showStore(run_);
    predictor_.cancel();
}

void TimelineView::showStore(const RunStore& store) {
    const std::optional<ScheduleFigures> before = std::exchange(scene_.figures, {});
    scene_.network = &store;
    scene_.store = &store.byClient();
    scene_.sums = std::make_unique<AreaSums>(*scene_.store);
    scene_.predicted = &store != &run_;
    scene_.verdict = scene_.predicted ? prediction_->verdict : SpeedVerdict(verdicts_->verdict());
    if (scene_.predicted && (isEditable_ || !scene_.title.isEmpty()) && !traitsOf(store.spec()).represented)
        scene_.figures = ScheduleFigures::of(*prediction_);
    scene_.textbookBubble = textbookBubble(store.resolved());
    scene_.bubbleMeaning = bubbleMeaning(store.resolved());
    settledUntil_ = 0;
    scene_.phases.reset();
    area_.select({});
    chosen_.choose({});
    stages_.reset();
    busiestLink_.reset();
    addedLinks_.clear();
    findBusiestLink();
    addSelectedLink();
    layoutLanes();
    showEdited(before);
    showBottleneckFault();
    Q_EMIT shownChanged();
}

std::vector<int> TimelineView::ranksToShow() const {
    const RunStore& store = *scene_.store;
    const int height = scene_.lanes().height();
    const auto named = static_cast<std::size_t>(std::max(1, height / (scene_.theme.fontPixels + 1)));
    std::vector<int> ranks = ranksWithSpans(store);
    if (scene_.names().clients && ranks.size() > named) {
        std::vector<int> active = ranksActiveIn(store, scene_.window);
        if (const auto selected = focus_.rank(); selected && std::ranges::binary_search(ranks, *selected) &&
                                                 !std::ranges::binary_search(active, *selected))
            active.insert(std::ranges::lower_bound(active, *selected), *selected);
        if (!active.empty()) ranks = std::move(active);
    }
    if (ranks.size() <= static_cast<std::size_t>(height / minPitchIn(scene_.theme))) return ranks;
    return sampleOfRanks(ranks, notableRanks(store, focus_.rank(), scene_.slowestRank()), named);
}

bool TimelineView::findBusiestLink() {
    const RunStore& store = *scene_.network;
    // The messages of such runs take no bandwidth.
    if (store.spec().cluster.times.messageMs || traitsOf(store.spec()).represented) return false;
    const auto hasLeft = [&store](NetworkLink link) {
        const RankPlaces& places = store.places();
        const bool isWorkers = link.kind == NetworkLink::Kind::Machine && !places.isServer(link.index) &&
                               link.index < places.workers() + places.servers() + places.joined();
        const bool faultsAreOfRanks = RankNames::of(store).hostedClients == 0;
        return isWorkers && (places.rankAt(link.index, store.duration()).value == kNone ||
                             (faultsAreOfRanks && isGone(store.faults(), link.index, store.duration())));
    };
    const auto before =
        std::exchange(busiestLink_, store.linkHistory().busiest(store.capacities(), busiestLink_, hasLeft));
    return before != busiestLink_;
}

void TimelineView::addSelectedLink() {
    std::optional<LinkId> arrow = focus_.link();
    // The picture of a federated run has devices to click instead of arrows.
    if (const auto rank = focus_.rank(); rank && RankNames::of(*scene_.network).clients && !hasFocus())
        arrow = {*rank, *rank};
    // The selection may be left over from another strategy.
    const RunStore& store = *scene_.network;
    const int ranks = store.workers() + serversOf(store.spec()) + store.places().joined();
    if (!arrow || !busiestLink_ || std::max(arrow->from, arrow->to) >= ranks) return;
    const NetworkLink link = store.capacities().behind(*arrow);
    std::erase(addedLinks_, link);
    addedLinks_.push_back(link);
}

/// Links that the user has added take the room that they need. The busiest one displaces ranks only if
/// bandwidth limits the run.
void TimelineView::layoutTracks() {
    constexpr int kMaxTracks = 6;
    std::vector<NetworkLink>& tracks = scene_.tracks;
    tracks.clear();
    if (!busiestLink_ || !scene_.title.isEmpty()) return;
    const int height = scene_.lanes().height(), line = scene_.theme.fontPixels;
    const int lowest = 2 * QFontMetrics(captionFont(scene_.theme)).height() + scene_.theme.space(1);
    const auto ranks = static_cast<int>(ranksWithSpans(*scene_.store).size());
    const BottleneckKind limit = scene_.verdict.bottleneck.kind;
    const int forAll = ranks * (stages().any() ? line + 3 : minPitchIn(scene_.theme));
    const bool keepsAll =
        forAll <= height && limit != BottleneckKind::Link && limit != BottleneckKind::Server;
    const int forLanes = std::max(std::min(ranks, addedLinks_.empty() ? 3 : 2) * (line + 1),
                                  addedLinks_.empty() && keepsAll ? forAll : 0);
    const int room = std::clamp((height - forLanes) / lowest, addedLinks_.empty() ? 0 : 1, kMaxTracks);
    tracks.assign(addedLinks_.end() - std::min<std::ptrdiff_t>(room, std::ssize(addedLinks_)),
                  addedLinks_.end());
    if (std::ranges::count(tracks, *busiestLink_) == 0 && room > (tracks.empty() ? 0 : 1)) {
        if (std::ssize(tracks) == room) tracks.erase(tracks.begin());
        tracks.insert(tracks.begin(), *busiestLink_);
    }
    const int count = std::max(1, static_cast<int>(tracks.size()));
    scene_.trackHeight =
        std::clamp(std::min(height / (4 + count), (height - forLanes) / count), lowest, 3 * lowest);
}

void TimelineView::layoutLanes() {
    placeButton();
    const bool hasFooter = isEditable_ && !scene_.title.isEmpty() && !scene_.exported;
    scene_.footerHeight = hasFooter ? 2 * scene_.theme.fontPixels + scene_.theme.space(1) : 0;
    layoutTracks();
    scene_.gutter = rankNamesWidth(scene_, stages_);
    if (partner_) {
        scene_.gutter = std::max(scene_.gutter, rankNamesWidth(partner_->scene_, partner_->stages_));
        if (partner_->scene_.gutter != scene_.gutter) partner_->layoutLanes();
    }
    std::vector<RankLanes> ranks;
    for (const int rank : ranksToShow())
        ranks.push_back({rank, laneOf(*scene_.store, rank, Lane::Communication) != nullptr,
                         stages().isStage(rank), !scene_.figures});
    scene_.layout = LaneLayout::of(ranks, scene_.lanes().height(), scene_.theme.fontPixels);
    lanesLaidOut_ = scene_.store->lanes().size();
    scene_.lanesChanged = true;
    update();
}

void TimelineView::resizeEvent(QResizeEvent*) {
    layoutLanes();
}

void TimelineView::onChanged(const RunStore::Changes& changes) {
    if (scene_.predicted) return;
    if (changes.reset || scene_.store != &run_.byClient()) return showStore(run_);
    if (changes.has<MemberChanged>() && rankNamesWidth(scene_, stages_) != scene_.gutter) layoutLanes();
    if (changes.has<MemberChanged>()) update();
    if ((changes.has<Message, ClassMeasured, WorldChanged, FaultHappened>() && findBusiestLink()) ||
        changes.has<ClassMeasured>())
        layoutLanes();
    if (changes.has<Message>()) update(0, scene_.links().top(), width(), scene_.links().height());
    const bool more = changes.has<Span, StepCompleted, ClientReturned>(),
               faults = changes.has<FaultHappened, WorldChanged>();
    if (!more && !faults && !changes.state) return;
    if (stages_.follow()) scene_.lanesChanged = true;
    if (scene_.following) followNow();
    if (changes.state) showBottleneckFault();
    // Spans arrive up to a step late, so the visible part may still change near the end of the run.
    const bool nearTheEnd = scene_.window.end + scene_.window.length() >= settledUntil_;
    if (!run_.steps().empty()) settledUntil_ = run_.steps().back().begin;
    if (nearTheEnd) scene_.lanesChanged = true;
    if (faults || changes.state || lanesLaidOut_ != scene_.store->lanes().size() ||
        (nearTheEnd && scene_.names().clients))
        layoutLanes();
    if (scene_.lanesChanged) update();
    update(0, 0, width(), scene_.lanes().top());  // the overview of the whole run
}

void TimelineView::onVerdict() {
    if (scene_.predicted) return;
    const SpeedVerdict before = std::exchange(scene_.verdict, verdicts_->verdict());
    if (before.bottleneck.kind != scene_.verdict.bottleneck.kind) layoutLanes();
    update();
}

void TimelineView::showPlayhead() {
    const auto playhead = focus_.playhead();
    if (std::exchange(shownPlayhead_, playhead) == playhead || scene_.predicted) return;
    if (scene_.following) followNow();
    const TimeWindow& shown = scene_.window;
    if (playhead && playhead->mode == Playhead::Mode::Held &&
        (playhead->seconds < shown.begin || playhead->seconds > shown.end))
        moveTo(shown.panned(playhead->seconds - (shown.begin + shown.end) / 2));
}

void TimelineView::onCursor() {
    showPlayhead();
    const auto updateLine = [&](double seconds) {
        const double x = std::clamp<double>(scene_.xOf(seconds), 0, width());
        const int top = scene_.lanes().top();
        update(static_cast<int>(x) - 2, top, 5, scene_.ruler().top() - top);
    };
    if (scene_.grows) {
        scene_.lanesChanged = true;
        update();
    }
    update(0, scene_.links().top(), scene_.gutter, scene_.links().height());  // the rates at the playhead
    if (shownCursor_) updateLine(*shownCursor_);
    shownCursor_ = focus_.instant();
    if (shownCursor_) updateLine(*shownCursor_);
}

void TimelineView::followNow() {
    std::optional<double> playhead;
    if (const auto& head = focus_.playhead()) {
        // The picture replays an earlier step slowly, but real workers are watched as they train.
        const bool isLive = !run_.virtualTime() && !run_.over() && run_.state() == RunState::Running;
        if (!isLive || head->mode != Playhead::Mode::Replay) playhead = head->seconds;
    }
    if (!scene_.predicted) return setWindow(latestSteps(run_, playhead));
    const TimeWindow step = predictedStep();
    setWindow({step.begin, std::max(step.end, step.begin + minAxisSeconds_)});
}

TimeWindow TimelineView::predictedStep() const {
    return steadyStep(*scene_.store).value_or(TimeWindow{0, scene_.end()});
}

void TimelineView::showBottleneckFault() {
    if (!scene_.following || !scene_.store->result() || !scene_.slowestRank()) return;
    if (const auto window = stepsAtFirstFault(*scene_.store, *scene_.slowestRank())) moveTo(*window);
}

void TimelineView::follow() {
    const bool before = std::exchange(scene_.following, true);
    followNow();
    if (before) return;
    Q_EMIT followingChanged(true);
    update();
}

void TimelineView::setWindow(TimeWindow window) {
    if (window == scene_.window) return;
    scene_.window = window;
    if (partner_) {
        partner_->scene_.following = false;
        partner_->setWindow(window);
    }
    scene_.lanesChanged = true;
    if (scene_.names().clients) layoutLanes();
    // The span of the tool tip is no longer under the pointer.
    if (std::exchange(tipShown_, false)) QToolTip::hideText();
    update();
    Q_EMIT windowChanged();
}

void TimelineView::shareTimeAxisWith(TimelineView& other) {
    partner_ = &other;
    other.partner_ = this;
}

double TimelineView::axisEnd() const {
    return std::max({scene_.end(), minAxisSeconds_, partner_ ? partner_->scene_.end() : 0});
}

void TimelineView::moveTo(TimeWindow window) {
    const bool before = std::exchange(scene_.following, false);
    setWindow(window.within(axisEnd()));
    if (!before) return;
    Q_EMIT followingChanged(false);
    update();
}

void TimelineView::narrate(std::optional<TimeWindow> window, bool marksBubble) {
    if (!window && !scene_.grows && !scene_.marksBubble) return;
    scene_.grows = window && !marksBubble;
    scene_.marksBubble = marksBubble;
    scene_.lanesChanged = true;
    window ? moveTo(*window) : follow();
    update();
}

void TimelineView::zoomToAll() {
    const double fork = forkSeconds(*scene_.store);
    moveTo({fork < scene_.end() ? fork : 0, axisEnd()});
}

void TimelineView::paintEvent(QPaintEvent* event) {
    QPainter painter(this);
    painter.fillRect(event->rect(), scene_.theme.panel);
    if (scene_.layout.rows.empty()) {
        paintPlaceholder(painter, rect(), {emptyNote()}, scene_.theme);
    } else {
        lanes_.paint(painter);
        if (event->rect().top() < scene_.lanes().top())
            head_.paint(painter, scene_.footerHeight > 0 ? Remark() : remark());
        stages_.paintPeaks(painter);
        paintFooter(painter, scene_, remark());
        paintLinkTracks(painter, scene_, event->rect());
        if (event->rect().bottom() >= scene_.ruler().top()) paintRuler(painter, scene_);
        paintSelection(painter);
        paintCursor(painter);
        if (scene_.marksBubble) stages_.paintBubbleMarks(painter);
        if (drag_ == Drag::Pass && grip_)
            mover_.paintDrag(painter, *grip_);
        else
            chosen_.paint(painter, remark_.wordings.isEmpty());
        if (drag_ == Drag::Area)
            area_.paintBand(painter, std::min(pressed_.x(), dragged_.x()),
                            std::max(pressed_.x(), dragged_.x()));
        else
            area_.paint(painter);
    }
    predictor_.paintFade(painter);
    if (hasFocus()) paintFocusFrame(painter, rect(), scene_.theme);
}

QString TimelineView::emptyNote() const {
    if (predictor_.pending()) return tr("Predicting a step.");
    if (scene_.predicted || !run_.hasRun()) {
        QString what = tr("The timeline shows when each worker computes, transfers data and waits.");
        if (!invites_ || isPreparing_) return what;
        const bool real = scene_.predicted && shown_.preview()->spec().runOn != RunOn::Virtual;
        return what + u'\n' +
               (real ? tr("Press Run to measure it, or choose the simulated cluster to see a prediction.")
                     : tr("Press Run to record it."));
    }
    if (isThinned(run_.spec().origin) && !run_.steps().empty())
        return tr("No step has been timed. On GPUs, watch the job with --profile STEP to get a timeline.");
    if (isOutside(run_.spec()) && !isThinned(run_.spec().origin))
        return tr("No time passed before this run ended.");
    if (run_.result() && run_.result()->steps > 0)
        return tr("This run's timeline was not received, for example because you joined after it ended.");
    if (run_.over())
        return serves(run_.spec()) ? tr("The run ended before it served a request.")
                                   : tr("The run ended before its first step.");
    return serves(run_.spec()) ? tr("Waiting for the first request.") : tr("Waiting for the first step.");
}

/// A line along the ruler under the selected step, and a bar beside the name of the selected rank.
void TimelineView::paintSelection(QPainter& painter) const {
    const QRect lanes = scene_.lanes();
    const auto& steps = scene_.store->steps();
    if (const auto index =
            focus_.step() && !scene_.predicted ? indexOfStep(steps, *focus_.step()) : std::nullopt) {
        const double left = std::max<double>(lanes.left(), scene_.xOf(steps[*index].begin));
        const double right = std::min<double>(lanes.right() + 1, scene_.xOf(steps[*index].seconds));
        if (right > left)
            painter.fillRect(QRectF(left, scene_.ruler().top() - 1, std::max(2.0, right - left), 2),
                             scene_.theme.accent);
    }
    if (const RankBand* band = focus_.rank() ? scene_.layout.bandOf(*focus_.rank()) : nullptr)
        painter.fillRect(QRect(2, lanes.top() + band->top, 3, band->height), scene_.theme.accent);
}

void TimelineView::paintCursor(QPainter& painter) const {
    if (!focus_.instant() || scene_.predicted || scene_.marksBubble) return;
    const QRect lanes = scene_.lanes();
    if (const auto playhead = focus_.playhead(); playhead && scene_.grows) {
        const double left = std::max<double>(lanes.left(), std::round(scene_.xOf(playhead->seconds)));
        if (left < width())
            painter.fillRect(QRectF(QPointF(left, lanes.top()), QPointF(width(), scene_.ruler().top())),
                             scene_.theme.panel);
    }
    const double x = std::round(scene_.xOf(*focus_.instant()));
    if (x < lanes.left() || x > lanes.right() + 1) return;
    // The edges keep the line visible on spans of any colour.
    const QRectF line(x - 1, lanes.top(), 2, scene_.ruler().top() - lanes.top());
    painter.fillRect(line.adjusted(-1, 0, 1, 0), scene_.theme.panel);
    painter.fillRect(line, scene_.theme.accent);
}

}  // namespace rondo::ui
