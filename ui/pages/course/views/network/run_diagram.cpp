#include "ui/pages/course/views/network/run_diagram.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "engine/lessons/views/network_targets.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/held_messages.h"
#include "ui/views/topology/map_diagram.h"
#include "ui/views/topology/scene_metrics.h"

namespace rondo::ui {

namespace {

RunInterval intervalAroundFault(const RunStore& store) {
    constexpr std::ptrdiff_t kStepsBeforeFault = 2, kStepsAfterFault = 3;
    const auto& steps = store.steps();
    const auto struck =
        std::ranges::upper_bound(steps, secondsOf(store.faults().front().stamp.at), {}, &StepPoint::seconds);
    const bool continues = steps.end() - struck > kStepsAfterFault;
    return {(struck - std::min(kStepsBeforeFault, struck - steps.begin()))->begin,
            continues ? (struck + kStepsAfterFault)->seconds : store.duration()};
}

RunInterval intervalToReplay(const RunStore& store) {
    if (!store.over() || store.steps().empty()) return {};
    if (!store.faults().empty()) return intervalAroundFault(store);
    if (store.messages().empty()) return {};
    return intervalToMeasure(store, store.steps().back().begin / 2 + store.steps().back().seconds / 2);
}

/// The stage marks only one worker that holds up the others, or a server whose link is saturated.
Bottleneck bottleneckToMark(const DiagramScene& scene) {
    constexpr double kSaturatedLink = 0.8;
    if (!scene.run().faults().empty()) return {};
    const double busy = scene.load.utilisation({.index = scene.workers()}).value_or(0);
    if (traitsOf(scene.spec()).layout == RankLayout::Servers && busy >= kSaturatedLink)
        return {.kind = BottleneckKind::Server, .fraction = busy};
    return scene.bottleneck.rank && scene.bottleneck.kind != BottleneckKind::Server ? scene.bottleneck
                                                                                    : Bottleneck();
}

}  // namespace

RunDiagram::RunDiagram(const StageRun& run, bool asMap)
    : store_(run.store),
      state_(run.state),
      isMap_(asMap),
      scene_{.focus = focus_,
             .preview = run.settings,
             .showsPredictions = run.state == StageRun::State::Predicted,
             .onStage = true} {
    focus_.hideLiars(state_ == StageRun::State::Missing);
    replaceDiagram();
}

void RunDiagram::replaceDiagram() {
    diagram_ = isMap_ && hasMap(scene_.spec()) ? std::make_unique<MapDiagram>(scene_) : makeDiagram(scene_);
}

bool RunDiagram::shows(const StageRun& run) const {
    return run.store == store_ && run.state == state_ && run.settings.spec() == scene_.preview.spec();
}

void RunDiagram::takeEvents() {
    if (state_ == StageRun::State::Missing) return;
    if (std::exchange(eventsSeen_, store_->eventsSeen()) == store_->eventsSeen()) return;
    const auto cursor = focus_.cursor();
    focus_.setCursor(std::nullopt);
    if (state_ == StageRun::State::Predicted) {
        showPredictedStep(scene_, *store_, {}, predictedLoad(*store_));
    } else {
        scene_.shownRun = store_->hasRun() ? store_.get() : nullptr;
        // While a run is live, its workers' rings are enough to show progress, and cheap to keep up to date.
        if (store_->over())
            showVerdict(scene_, verdictAt(*store_, std::nullopt));
        else
            scene_.timeSplit = timeSplitIn(*store_, intervalToMeasure(*store_, std::nullopt));
        replayed_ = intervalToReplay(*store_);
    }
    if (!isMap_) scene_.bottleneck = bottleneckToMark(scene_);
    const bool complete = state_ == StageRun::State::Predicted || store_->over();
    scene_.traffic = complete ? StepTraffic(*store_) : StepTraffic();
    replaceDiagram();
    focus_.setCursor(cursor);
}

QRectF RunDiagram::pictureArea() const {
    return area_.adjusted(0, 0, 0, -1.6 * scene_.unit());
}

void RunDiagram::layOut(const QRectF& area, const Theme& theme) {
    area_ = area;
    scene_.theme = theme;
    takeEvents();
    diagram_->layOut(pictureArea());
    if (!isMap_ || diagram_->layout().nodes.empty()) return;
    // The sites of the Lab's Map have room for more machines, which a page does not need.
    const double lowest =
        std::ranges::max(diagram_->layout().nodes |
                         std::views::transform([](const DiagramNode& node) { return node.box.bottom(); }));
    const double spare = pictureArea().bottom() - lowest - 3 * scene_.unit();
    if (spare <= 0) return;
    area_.adjust(0, spare / 2, 0, -spare / 2);
    diagram_->layOut(pictureArea());
}

double RunDiagram::widestLinkBytes() const {
    double widest = 0;
    for (const DiagramLink& link : diagram_->layout().links)
        widest = std::max(widest, scene_.traffic.over(link, diagram_->layout()));
    return widest;
}

double RunDiagram::stepSeconds() const {
    return store_->faults().empty() ? replayed_.end - replayed_.begin : 0;
}

void RunDiagram::showReplay(double fraction, double longestStep) {
    const double length = store_->faults().empty() ? longestStep : replayed_.end - replayed_.begin;
    const double moment = std::min(replayed_.begin + fraction * length, replayed_.end);
    showMoment(canReplay() && fraction < 1 ? std::optional(moment) : std::nullopt);
    isReplaying_ = true;
}

void RunDiagram::showMoment(std::optional<double> seconds) {
    isReplaying_ = false;
    if (focus_.cursor() == seconds) return;
    focus_.setCursor(seconds);
    diagram_->layOut(pictureArea());  // workers may have joined or left
}

QStringList RunDiagram::captions() const {
    const RunSpec& spec = scene_.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    const QString name = diagram_->title().last();
    if (isMap_) return diagram_->title();
    QString detail;
    if (traits.hasClients() && !scene_.traffic.empty())
        detail = tr("server traffic: %1 per round").arg(bytesText(scene_.traffic.total()));
    else if (traits.servers > 1 && !scene_.traffic.empty())
        detail = tr("%1 per step in total").arg(bytesText(scene_.traffic.total()));
    else if (traits.layout == RankLayout::Servers)
        detail = diagram_->status().value(0).toLower().section(QLatin1Char('('), 0, 0).trimmed();
    else if ((traits.shardsModel() || traits.layout == RankLayout::Neighbours) && widestLinkBytes() > 0)
        detail = tr("busiest link: %1 per step").arg(bytesText(widestLinkBytes()));
    else if (traits.collective && spec.workers > 1 && hasKnownBandwidth(spec))
        detail = tr("%1, %2 latency")
                     .arg(bandwidthText(spec.cluster.link.gbitPerS * 1e9 / 8),
                          latencyText(spec.cluster.link.latencyUs * 1e-6));
    QStringList wordings = diagram_->title();
    if (detail.isEmpty()) return wordings;
    for (QString& wording : wordings) wording = tr("%1 · %2").arg(wording, detail);
    return wordings << detail << name;
}

std::vector<QRectF> RunDiagram::paint(QPainter& painter) const {
    const Theme& theme = scene_.theme;
    LabelPlacer labels(area_);
    for (const DiagramNode& node : diagram_->layout().nodes) labels.reserve(node.box);
    painter.save();
    const QRectF captionRow = boxAround({area_.center().x(), area_.bottom() - 0.6 * scene_.unit()}, 0, 0);
    labels.paint(painter, theme, {captions(), captionRow, {LabelSide::Centre}});
    diagram_->paintStatic(painter, labels);
    diagram_->paintLive(painter, labels);
    if (scene_.showsMoment()) {
        const std::vector<TravellingMessage> travelling = diagram_->travellingMessages();
        if (!isReplaying_)
            paintHeldMessages(painter, labels, theme, heldMessagesOf(*diagram_, scene_, travelling));
        const bool hasTrails = !isReplaying_ && travelling.size() <= kMaxHeldMessages;
        for (const TravellingMessage& one : travelling | std::views::take(hasTrails ? 0 : travelling.size()))
            if (const auto at =
                    diagram_->pointOn({one.message.from.value, one.message.to.value}, one.progress))
                paintMessageDot(painter, *at, theme.communication, theme);
    }
    painter.restore();
    return labels.taken();
}

std::vector<QRectF> RunDiagram::linkBoxes() const {
    constexpr std::size_t kMaxAvoidedLinks = 20;
    constexpr int kBoxesPerLink = 7;
    std::vector<QRectF> boxes;
    if (diagram_->layout().links.size() > kMaxAvoidedLinks) return boxes;
    for (const DiagramLink& link : diagram_->layout().links)
        for (int i = 0; i < kBoxesPerLink; ++i)
            boxes.push_back(
                boxAround(link.at((i + 0.5) / kBoxesPerLink), scene_.unit() / 2, scene_.unit() / 2));
    return boxes;
}

QRectF RunDiagram::anchorOf(const LessonNote& note) const {
    const TopologyTarget target = topologyTargetOf(note, scene_.preview.spec());
    if (!target.problem.empty()) return {};
    const DiagramLayout& layout = diagram_->layout();
    if (target.isLink) {
        const DiagramLink* link = layout.linkOf({target.first, target.last});
        if (!link) link = layout.linkOf({target.last, target.first});
        const double side = (target.first == target.last ? 1.9 : 1.2) * scene_.unit();
        return link ? boxAround(link->at(0.5), side, side) : QRectF();
    }
    QRectF anchor;
    for (int rank = target.first; rank <= target.last; ++rank)
        if (const DiagramNode* node = layout.nodeOf(rank)) anchor |= node->box;
    const double margin = anchor.isEmpty() ? 0 : 0.12 * scene_.unit();
    return anchor.adjusted(-margin, -margin, margin, margin);
}

}  // namespace rondo::ui
