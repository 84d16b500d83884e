#include "ui/views/topology/server_diagram.h"

#include <algorithm>
#include <numeric>

#include "ui/kit/number_text.h"
#include "ui/run/store/run_store.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/rank_groups.h"

namespace rondo::ui {

namespace {

/// Centres the nodes in a row, `pitch` apart.
void placeInRow(std::vector<DiagramNode>& nodes, QPointF centre, double pitch, QSizeF size) {
    centre.rx() -= pitch * (static_cast<double>(nodes.size()) - 1) / 2;
    for (DiagramNode& node : nodes) {
        node.box = boxAround(centre, size.width(), size.height());
        centre.rx() += pitch;
    }
}

std::optional<double> meanStalenessOf(const RunStore& run) {
    if (run.result() && run.result()->staleness) return meanStaleness(*run.result()->staleness);
    double gradients = 0, sum = 0;
    for (std::size_t age = 0; age < run.staleness().size(); ++age) {
        gradients += static_cast<double>(run.staleness()[age]);
        sum += static_cast<double>(age * run.staleness()[age]);
    }
    return gradients > 0 ? std::optional(sum / gradients) : std::nullopt;
}

}  // namespace

ServerDiagram::ServerDiagram(const DiagramScene& scene)
    : Diagram(scene),
      traits_(traitsOf(scene.spec())),
      firstHub_(traits_.servers > 0 ? scene.workers() : 0),
      hubs_(std::max(1, traits_.servers)) {}

DiagramLayout ServerDiagram::arrange(const QRectF& area) {
    const double unit = scene_.unit();
    std::vector<int> ranks = scene_.workerRanks(), hubRanks(static_cast<std::size_t>(hubs_));
    std::erase_if(ranks, [this](int rank) { return isHub(rank); });
    std::iota(hubRanks.begin(), hubRanks.end(), firstHub_);
    const auto fitting = [&](double room, int max) {
        return std::clamp(static_cast<int>(area.width() / room), 4, max);
    };
    const int maxWorkers =
        std::ssize(ranks) <= fitting((scene_.onStage ? 2.0 : 2.4) * unit, 32) ? 32 : fitting(4.4 * unit, 12);
    std::vector<DiagramNode> workers = groupWorkers(scene_, ranks, maxWorkers);
    std::vector<DiagramNode> hubs = groupRanks(hubRanks, fitting(9 * unit, 8), {});

    const double text = std::min(unit, area.height() / 10);
    pitch_ = std::min(area.width() / static_cast<double>(std::max<std::size_t>(1, workers.size())), 9 * unit);
    const double size = std::clamp(std::min(0.76 * pitch_, area.height() / (scene_.onStage ? 5 : 6.2)), 6.0,
                                   scene_.maxNodeSize());
    const double hubHeight = std::clamp(area.height() / 7.5, 6.0, 3.2 * unit);
    const double hubPitch = std::min(area.width() / static_cast<double>(hubs.size()), 6.5 * unit);
    const double x = area.center().x(),
                 hubBottom = area.top() + (scene_.onStage ? 3.3 : 1.5) * text + hubHeight;
    const double captionLines = scene_.spec().runOn == RunOn::Lab ? 2.7 : pitch_ < 5.2 * unit ? 2.4 : 1.7;
    const double rowTop = area.bottom() - captionLines * text - size;
    placeInRow(workers, {x, rowTop + size / 2}, pitch_, {size, size});
    placeInRow(hubs, {x, hubBottom - hubHeight / 2}, hubPitch,
               {(traits_.servers > 0 ? 1.25 : 1) * hubHeight, hubHeight});
    const double switchWidth =
        std::max(hubPitch * static_cast<double>(hubs.size() - 1) + 2 * unit,
                 (scene_.onStage ? 2.2 : 1) *
                     std::min(0.2 * area.width(), unit * (2 + 0.6 * static_cast<double>(workers.size()))));
    // On the stage, the switches of two pictures are level whatever the size of their workers.
    const double switchY = scene_.onStage ? hubBottom + 0.36 * (area.bottom() - hubBottom)
                                          : hubBottom + 0.44 * (rowTop - hubBottom);
    switch_ = boxAround({x, switchY}, switchWidth, std::min(unit, 0.4 * hubHeight));

    DiagramLayout layout{.nodes = workers, .links = {}, .handles = {}};
    for (const DiagramNode& worker : workers) {
        if (!scene_.isPresent(worker.rank)) continue;
        // Each link has a port of its own, so that the arrowheads don't pile up.
        const double offset = (worker.box.center().x() - x) / (pitch_ * static_cast<double>(workers.size()));
        const QPointF port(x + offset * switchWidth, switch_.bottom() + 3);
        layout.links.push_back({{worker.rank, firstHub_}, worker.edgeTowards(port, 3), port, {}, true});
    }
    for (DiagramNode& hub : hubs) {
        hub.round = traits_.servers == 0;
        const double hubX = hub.box.center().x();
        layout.links.push_back(
            {{hub.rank, hub.rank}, {hubX, switch_.top() - 2}, {hubX, hubBottom + 3}, {}, true});
        layout.nodes.push_back(hub);
    }
    return layout;
}

const DiagramLink* ServerDiagram::linkFrom(int rank) const {
    return layout().linkOf({rank, isHub(rank) ? rank : firstHub_});
}

std::optional<QPointF> ServerDiagram::pointOn(LinkId link, double progress) const {
    const bool push = isHub(link.to);
    const DiagramLink* spoke = linkFrom(push ? link.from : link.to);
    const DiagramLink* trunk = linkFrom(push ? link.to : link.from);
    if (!spoke || !trunk || push == isHub(link.from)) return std::nullopt;
    return pointAlong({spoke->from, spoke->to, trunk->from, trunk->to}, push ? progress : 1 - progress);
}

void ServerDiagram::paintStatic(QPainter& painter, LabelPlacer& labels) const {
    paintSwitch(painter, switch_, scene_.theme);
    labels.reserve(switch_);
    if (scene_.onStage)
        labels.paint(painter, scene_.theme,
                     {{tr("Switch")}, switch_.adjusted(-4, 0, 0, 0), {LabelSide::Left}});
    for (const DiagramNode& node : layout().nodes) {
        if (!isHub(node.rank)) continue;
        const int first = node.rank - firstHub_;
        const QString shards =
            node.count > 1 ? tr("%1–%2").arg(first).arg(first + node.count - 1) : QString::number(first);
        const QStringList wordings =
            traits_.servers == 0 ? QStringList{tr("Driver")}
            : hubs_ == 1
                ? QStringList{tr("Parameter server"), tr("Server")}
                : QStringList{(node.count > 1 ? tr("Servers %1") : tr("Server %1")).arg(shards), shards};
        DiagramLabel label{wordings,
                           node.box.adjusted(0, scene_.onStage ? -5 : -2, 0, 0),
                           {LabelSide::Above, LabelSide::Left},
                           LabelTone::Strong,
                           hubs_ == 1 ? DiagramLabel{}.maxWidth : 6.2 * scene_.unit()};
        if (const auto total = paintHubTraffic(painter, labels, node, label)) {
            label.anchor = total->adjusted(0, 2, 0, 0);
            label.tone = LabelTone::Muted;
            if (traits_.servers == 1) label.wordings.prepend(tr("Parameter server traffic"));
        }
        labels.paint(painter, scene_.theme, label);
    }
}

std::optional<QRectF> ServerDiagram::paintHubTraffic(QPainter& painter, LabelPlacer& labels,
                                                     const DiagramNode& hub, DiagramLabel label) const {
    if (scene_.traffic.empty()) return std::nullopt;
    const QString bytes = bytesText(scene_.traffic.sentBy(hub) + scene_.traffic.receivedBy(hub));
    label.wordings = hubs_ == 1 ? QStringList{tr("%1 per step").arg(bytes), bytes} : QStringList{bytes};
    label.tone = hubs_ == 1 ? LabelTone::Figure : LabelTone::Strong;
    return labels.paint(painter, scene_.theme, label);
}

bool ServerDiagram::paintWorkersTraffic(QPainter& painter, LabelPlacer& labels) const {
    const std::optional<double> bytes = bytesSentByEachWorker(scene_, layout());
    if (!bytes || scene_.showsMoment()) return false;
    const DiagramNode& first = layout().nodes.front();
    const QString sent = bytesText(*bytes), received = bytesText(scene_.traffic.receivedBy({.rank = 0}));
    const QRectF row = boxAround({switch_.center().x(), first.box.center().y()}, 0, first.box.height() + 8);
    return labels
        .paint(painter, scene_.theme,
               {{tr("Each worker sends %1 and receives %2 per step").arg(sent, received),
                 tr("Each worker: %1 up, %2 down").arg(sent, received)},
                row,
                {LabelSide::Below},
                LabelTone::Plain})
        .has_value();
}

void ServerDiagram::paintLive(QPainter& painter, LabelPlacer& labels) const {
    paintLinks(painter, labels, scene_, layout());
    for (const DiagramNode& node : layout().nodes) {
        if (node.round)
            paintWorker(painter, scene_, node);
        else
            paintServer(painter, node.box, scene_.theme, scene_.isBottleneck(node.rank));
    }
    paintHubLabels(painter, labels);
    paintAlerts(painter, labels, scene_, layout());
    const bool captioned = paintWorkersTraffic(painter, labels);
    for (const DiagramNode& node : layout().nodes)
        if (!captioned && !isHub(node.rank))
            paintWorkerCaption(painter, labels, scene_, node, {LabelSide::Below}, pitch_ - 4);
    paintLinkCaptions(painter, labels, scene_, layout());
}

void ServerDiagram::paintHubLabels(QPainter& painter, LabelPlacer& labels) const {
    const DiagramLink& trunk = layout().links.back();
    const int hub = trunk.link.from;
    if (const MeasuredMachine* host = scene_.machineOf(hub); host && host->mbitPerS()) {
        const QString bandwidth = QString::fromStdString(host->bandwidthText());
        labels.paint(painter, scene_.theme,
                     {{tr("%1: %2").arg(linkName({.index = firstHub_}, scene_.run()), bandwidth), bandwidth},
                      boxAround(trunk.at(0.5), scene_.unit(), 0),
                      {LabelSide::Right},
                      scene_.isBottleneck(trunk.link) ? LabelTone::Alert : LabelTone::Muted});
    } else if (scene_.knowsBandwidth()) {
        const QString name = scene_.onStage         ? QString()
                             : traits_.servers == 0 ? tr("driver's link")
                             : hubs_ == 1           ? tr("server link")
                                                    : tr("link");
        labels.paint(
            painter, scene_.theme,
            {linkWordings(name, scene_.links().nic(hub).bytesPerSecond, utilisationOf(scene_, trunk)),
             boxAround(trunk.at(0.5), (scene_.onStage ? 2 : 1) * scene_.unit(), 0),
             {LabelSide::Right},
             scene_.isBottleneck(trunk.link) ? LabelTone::Alert : LabelTone::Muted});
    }
    const QString progress = progressText();
    labels.paint(painter, scene_.theme,
                 {{progress}, layout().nodes.back().box.adjusted(0, 0, 4, 0), {LabelSide::Right}});
}

QString ServerDiagram::progressText() const {
    const RunStore& run = scene_.run();
    if (traits_.synchrony != Synchrony::Synchronous) {
        const auto staleness = meanStalenessOf(run);
        return staleness ? tr("mean staleness %1").arg(*staleness, 0, 'f', 1) : QString();
    }
    const SpanLane* hub = laneOf(run, firstHub_, Lane::Compute);
    if (!scene_.focus.instant() || !hub || run.messages().empty()) return {};
    // The workers' steps overlap, so the count restarts at each update instead.
    const double moment = scene_.moment();
    const std::int64_t now = std::llround(moment * 1e9);
    const auto past = hub->visible(0, now);
    const auto update = std::find_if(past.rbegin(), past.rend(), [now](const LaneSpan& span) {
        return span.phase == Phase::Update && span.end <= now;
    });
    const std::int64_t since = update == past.rend() ? 0 : update->begin;
    const bool forgotten =
        run.messagesEver() > run.messages().size() && run.messages().front().stamp.at.count() > since;
    if (forgotten || (update == past.rend() && stepIndexAt(run.steps(), moment) > 0U)) return {};
    const auto received = std::ranges::count_if(run.messages(), [&](const Message& message) {
        return message.to.value == firstHub_ && message.stamp.at.count() > since &&
               message.stamp.at.count() <= now;
    });
    const int senders = run.places().workersAt(moment) - (traits_.servers == 0 ? 1 : 0);
    return tr("%1 of %2 gradients received")
        .arg(countText(std::min<qint64>(received, senders)), countText(senders));
}

QStringList ServerDiagram::title() const {
    const QString name = traits_.servers == 0 ? tr("MapReduce on a star")
                         : hubs_ == 1         ? tr("Parameter server")
                                              : tr("%1 parameter servers").arg(countText(hubs_));
    const int workers = scene_.presentWorkers();
    return {tr("%1 · %2").arg(name, countedText(workers, tr("1 worker"), tr("%1 workers"))), name};
}

QStringList ServerDiagram::status() const {
    if (traits_.synchrony == Synchrony::Asynchronous) return {tr("Asynchronous"), tr("Async")};
    if (traits_.synchrony == Synchrony::BoundedStaleness)
        return {tr("Stale synchronous (SSP), bound %1").arg(traits_.maxStaleness), tr("SSP")};
    if (traits_.backupWorkers == 0) return {tr("Synchronous"), tr("Sync")};
    return {tr("Synchronous, %1")
                .arg(countedText(traits_.backupWorkers, tr("1 backup worker"), tr("%1 backup workers"))),
            tr("Synchronous")};
}

QStringList ServerDiagram::legend() const {
    if (traits_.servers == 0)
        return {tr("The driver broadcasts the weights and sums all gradients over its one link"),
                tr("All traffic shares the driver's link")};
    if (hubs_ > 1)
        return {tr("Each server holds one shard of the parameters and has its own link"),
                tr("One shard per server")};
    return {tr("Workers push gradients and pull parameters through the server's one link"),
            tr("All traffic shares the server's link")};
}

}  // namespace rondo::ui
