// The labels that diagram_painting.h declares.
#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>
#include <utility>

#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/run/store/fault_times.h"
#include "ui/tr.h"
#include "ui/views/topology/batch_parts.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

constexpr int kMaxAlerts = 12;  ///< of each kind; further ones are only marked

QString compactNumber(double value) {
    return value >= 100 ? wholeText(value) : QString::number(value, 'g', 3);
}

QString activityWord(const DiagramScene& scene, Activity activity) {
    switch (activity) {
        case Activity::Computing:
            return tr("computing");
        case Activity::Transferring:
            return scene.run().transferIncludesWaiting() ? tr("synchronising") : tr("transferring");
        case Activity::Waiting:
            return tr("waiting");
        case Activity::Unknown:
            break;
    }
    return {};
}

QStringList activityWordings(const DiagramScene& scene, const DiagramNode& node) {
    if (isKilled(scene, node)) return {};
    if (!scene.isPresent(node.rank)) return {tr("not in the run"), tr("absent")};
    if (node.count > 1) return {tr("%1–%2").arg(node.rank).arg(node.rank + node.count - 1)};
    if (scene.isBlocked(node.rank)) return {activityWord(scene, Activity::Waiting)};
    if (scene.showsMoment()) return {activityWord(scene, scene.activityOf(node.rank))};
    if (scene.onStage) {
        const QString bytes = bytesText(scene.traffic.sentBy(node));
        return scene.traffic.empty() ? QStringList()
                                     : QStringList{tr("sends %1").arg(bytes), tr("sends\n%1").arg(bytes)};
    }
    const TimeSplit shares = scene.sharesOf(node.rank);
    const auto [fraction, activity] = std::max({std::pair(shares.compute, Activity::Computing),
                                                std::pair(shares.transfer, Activity::Transferring),
                                                std::pair(shares.waiting, Activity::Waiting)});
    if (fraction <= 0) return {};
    const QString noun = activity == Activity::Computing         ? tr("compute")
                         : activity == Activity::Waiting         ? tr("waiting")
                         : scene.run().transferIncludesWaiting() ? tr("sync")
                                                                 : tr("transfer");
    return {tr("%1 %2").arg(shortPercentText(fraction), noun),
            tr("%1\n%2").arg(shortPercentText(fraction), noun)};
}

/// The picture of a whole run also names a worker's last fault that is over: "4× slower for 500 ms".
QStringList pastFaultWordings(const DiagramScene& scene, int rank) {
    if (!scene.hasRun() || !scene.run().over() || scene.focus.instant()) return {};
    const auto& faults = scene.run().faults();
    const auto last = std::find_if(faults.rbegin(), faults.rend(),
                                   [rank](const FaultHappened& fault) { return strikes(fault, rank); });
    // After a kill, the rank belongs to one of the survivors.
    if (last == faults.rend() || !std::isfinite(last->seconds) || last->kind == FaultKind::Kill) return {};
    const QString badge = faultBadge(last->kind, last->factor), duration = durationText(last->seconds);
    return {tr("%1 for %2").arg(badge, duration), tr("%1\nfor %2").arg(badge, duration), badge};
}

/// `samples` is the worker's part of an unequally divided batch, or empty.
QStringList workerAlertWordings(const DiagramScene& scene, int rank, const QString& samples) {
    QStringList parts;
    if (const FaultHappened* fault = scene.faultOf(rank)) parts << faultBadge(fault->kind, fault->factor);
    if (scene.isByzantine(rank)) parts << tr("Byzantine");
    if (const double speed = scene.speedOf(rank); speed != 1)
        parts << tr("%1× speed").arg(compactNumber(speed));
    if (!samples.isEmpty()) {
        parts << samples;
        return {parts.join(QLatin1Char('\n')), parts.join(QStringLiteral(" · ")), samples,
                QString(samples).replace(QLatin1Char(' '), QLatin1Char('\n'))};
    }
    if (parts.isEmpty()) return pastFaultWordings(scene, rank);
    return {parts.join(QStringLiteral(" · ")), parts.front(),
            QString(parts.front()).replace(QLatin1Char(' '), QLatin1Char('\n'))};
}

/// The tooltip has all three.
QString decisiveMeasurement(const MeasuredMachine& machine, BottleneckKind limit) {
    if (limit == BottleneckKind::Latency && machine.roundTripMs)
        return tr("%1 round trip").arg(latencyText(*machine.roundTripMs / 1e3));
    if (limit == BottleneckKind::Worker && machine.gflops)
        return tr("%1 GFLOP/s").arg(significantText(*machine.gflops));
    return QString::fromStdString(machine.bandwidthText());
}

QStringList slowLinkWordings(const DiagramScene& scene, int owner) {
    const LinkTerms terms = scene.links().between(owner, owner);
    if (terms.bytesPerSecond < scene.links().between(kNone, kNone).bytesPerSecond)
        return linkWordings({}, terms.bytesPerSecond, scene.load.utilisation({.index = owner}));
    const QString latency = latencyText(terms.latency);
    return {tr("%1 latency per message").arg(latency), tr("%1 latency").arg(latency), latency};
}

/// Among the workers that have no label of their own for it.
std::optional<double> busiestWorkerUtilisation(const DiagramScene& scene) {
    std::optional<double> busiest;
    for (const int rank : scene.workerRanks())
        if (!(rank == 0 && traitsOf(scene.spec()).star) && !scene.hasSlowNic(rank))
            busiest = std::max(busiest, scene.load.utilisation({.index = rank}));
    return busiest;
}

void paintLinkAlerts(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                     const DiagramLayout& layout) {
    // Each cause is named once, although it may affect several links.
    std::set<const FaultHappened*> namedFaults;
    std::set<int> namedNics;
    int attempts = 0;
    for (const DiagramLink& link : layout.links) {
        const auto label = [&](const QStringList& wordings) {
            return ++attempts <= kMaxAlerts &&
                   labels.paintBeside(painter, scene.theme, link, wordings, LabelTone::Alert);
        };
        if (const FaultHappened* fault = scene.faultOf(link.link)) {
            if (!namedFaults.contains(fault) && label({faultBadge(fault->kind, fault->factor)}))
                namedFaults.insert(fault);
            continue;
        }
        const int slow = scene.hasSlowNic(link.link.from) ? link.link.from
                         : scene.hasSlowNic(link.link.to) ? link.link.to
                                                          : kNone;
        if (slow != kNone && !namedNics.contains(slow) && label(slowLinkWordings(scene, slow)))
            namedNics.insert(slow);
    }
}

std::vector<int> paintCommonTraffic(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                                    const DiagramLayout& layout, QPointF centre) {
    const std::optional<double> bytes = bytesSentByEachWorker(scene, layout);
    if (!bytes) return {};
    const auto figure =
        labels.paint(painter, scene.theme,
                     {{bytesText(*bytes)}, boxAround(centre, 0, 0), {LabelSide::Centre}, LabelTone::Figure});
    if (!figure) return {};
    labels.paint(painter, scene.theme,
                 {{tr("Each worker sends"), tr("Each sends")}, *figure, {LabelSide::Above}});
    labels.paint(painter, scene.theme, {{tr("per step")}, *figure, {LabelSide::Below}});
    std::vector<int> ranks;
    for (const DiagramNode& node : layout.nodes)
        if (node.count == 1) ranks.push_back(node.rank);
    return ranks;
}

}  // namespace

std::optional<double> bytesSentByEachWorker(const DiagramScene& scene, const DiagramLayout& layout) {
    constexpr double kTolerance = 0.005;  // chunks differ by one element
    const double first = scene.traffic.sentBy({.rank = 0});
    const bool alike = std::ranges::all_of(layout.nodes, [&](const DiagramNode& node) {
        return node.rank >= scene.workers() ||
               std::abs(scene.traffic.sentBy(node) / node.count - first) <= kTolerance * first;
    });
    return alike && first > 0 ? std::optional(first) : std::nullopt;
}

QStringList linkWordings(const QString& name, double bytesPerSecond, std::optional<double> utilisation,
                         bool perWorker) {
    const QString rate = bandwidthText(bytesPerSecond);
    const QString bandwidth = perWorker ? tr("%1 per worker").arg(rate) : rate;
    const QString named = name.isEmpty() ? bandwidth : tr("%1 %2").arg(name, bandwidth);
    if (!utilisation) return {named, bandwidth};
    const QString percent = shortPercentText(*utilisation);
    const QString full = tr("%1 utilisation").arg(percent), used = tr("%1 used").arg(percent);
    return {tr("%1 · %2").arg(named, full),
            tr("%1\n%2").arg(named, full),
            tr("%1 · %2").arg(bandwidth, full),
            tr("%1\n%2").arg(bandwidth, full),
            tr("%1 · %2").arg(bandwidth, used),
            tr("%1\n%2").arg(bandwidth, used),
            QString(bandwidth).replace(tr(" per"), tr("\nper")) + tr("\n%1").arg(used),
            bandwidth};
}

void paintAlerts(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                 const DiagramLayout& layout) {
    const BatchParts batch(scene);
    const MeshShape mesh = meshOf(scene.spec());
    int attempts = 0;
    for (const DiagramNode& node : layout.nodes) {
        if (node.count > 1) continue;
        const QString samples = batch.textOf(node.rank);
        const bool leadsReplica = node.rank % std::max(1, mesh.pipeline * mesh.tensor) == 0;
        const QStringList wordings =
            workerAlertWordings(scene, node.rank, leadsReplica ? samples : QString());
        if (wordings.isEmpty() || ++attempts > kMaxAlerts) continue;
        const bool balanced = !samples.isEmpty() && !scene.isBottleneck(node.rank);
        const bool harmless = (scene.speedOf(node.rank) > 1 || balanced) && !scene.faultOf(node.rank) &&
                              !scene.isByzantine(node.rank);
        DiagramLabel label{.wordings = wordings, .tone = harmless ? LabelTone::Pill : LabelTone::Alert};
        for (const double distance : {2.0, scene.unit(), 2 * scene.unit(), 3 * scene.unit()}) {
            label.anchor = node.box.adjusted(-distance, -distance, distance, distance);
            if (labels.paint(painter, scene.theme, label)) break;
        }
    }
    paintLinkAlerts(painter, labels, scene, layout);
}

void paintWorkerCaption(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                        const DiagramNode& node, std::vector<LabelSide> sides, double maxWidth) {
    const QString name = node.count == 1 && scene.hasRun() ? scene.focus.machineOf(node.rank) : QString();
    QStringList wordings = activityWordings(scene, node);
    if (!name.isEmpty()) {
        wordings = wordings.mid(0, 1);
        for (QString& text : wordings) text = text.isEmpty() ? name : tr("%1\n%2").arg(name, text);
        if (const MeasuredMachine* machine = scene.machineOf(node.rank); machine && machine->mbitPerS()) {
            const QString measured = decisiveMeasurement(*machine, scene.bottleneck.kind);
            wordings = QStringList{tr("%1\n%2").arg(name, measured), tr("%1 · %2").arg(name, measured)};
        }
        wordings << name;
    }
    const double stack = node.count > 1 ? kStackDepth * node.box.width() : 0;
    labels.paint(painter, scene.theme,
                 {wordings, node.box.adjusted(-1, -1 - stack, 1 + stack, 1), std::move(sides),
                  LabelTone::Muted, maxWidth});
}

void paintMachineCaptions(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                          const DiagramLayout& layout) {
    for (const DiagramNode& node : layout.nodes)
        if (node.count == 1 && scene.machineOf(node.rank))
            paintWorkerCaption(painter, labels, scene, node, DiagramLabel{}.sides, DiagramLabel{}.maxWidth);
}

std::vector<int> paintCommonCaption(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                                    const DiagramLayout& layout, QPointF centre, LabelTone tone) {
    if (scene.showsMoment()) return {};
    if (scene.onStage) return paintCommonTraffic(painter, labels, scene, layout, centre);
    std::vector<DiagramNode> alike;
    std::ranges::copy_if(layout.nodes, std::back_inserter(alike), [&](const DiagramNode& node) {
        return node.count == 1 && scene.isPresent(node.rank) && !scene.isBlocked(node.rank) &&
               !isKilled(scene, node) && scene.focus.machineOf(node.rank).isEmpty();
    });
    if (alike.empty()) return {};
    std::ranges::sort(alike, {}, [&](const DiagramNode& node) { return scene.sharesOf(node.rank).compute; });
    const DiagramNode median = alike[alike.size() / 2];
    const QString caption = activityWordings(scene, median).value(0);
    std::erase_if(alike, [&](const DiagramNode& node) {
        constexpr double kTolerance = 0.02;
        const TimeSplit own = scene.sharesOf(node.rank), usual = scene.sharesOf(median.rank);
        return std::max(std::abs(own.compute - usual.compute), std::abs(own.transfer - usual.transfer)) >
               kTolerance;
    });
    if (caption.isEmpty() || alike.size() < 2 || 2 * alike.size() <= layout.nodes.size()) return {};
    const bool exact = std::ranges::all_of(
        alike, [&](const DiagramNode& node) { return activityWordings(scene, node).value(0) == caption; });
    const QString who = alike.size() == layout.nodes.size() ? tr("Each worker") : tr("Most workers");
    const QString text = (exact ? tr("%1:\n%2") : tr("%1:\nabout %2")).arg(who, caption);
    if (!labels.paint(painter, scene.theme, {{text}, boxAround(centre, 0, 0), {LabelSide::Centre}, tone}))
        return {};
    std::vector<int> ranks;
    std::ranges::transform(alike, std::back_inserter(ranks), &DiagramNode::rank);
    return ranks;
}

void paintLinkCaptions(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                       const DiagramLayout& layout) {
    if (scene.onStage) return;
    const DiagramLink* busiest = nullptr;
    bool hasOthers = false;
    const ClusterLinks links = scene.links();
    for (const DiagramLink& link : layout.links) {
        const LinkId id = link.link;
        if (scene.run().isRelayed(id) || (!scene.machineOf(0) && links.relayOf(id.from, id.to)))
            labels.paintBeside(painter, scene.theme, link, {tr("relayed")}, LabelTone::Pill);
        if (id.from == id.to || scene.crossesRacks(id) || scene.hasSlowNic(id.from) ||
            scene.hasSlowNic(id.to) || scene.faultOf(id))
            hasOthers = true;
        else if (!busiest || scene.load.bytesPerSecond(id) > scene.load.bytesPerSecond(busiest->link))
            busiest = &link;
    }
    if (const auto medium = scene.cluster().mediumGbitPerS) {
        labels.paintInCorner(painter, scene.theme, {tr("Shared medium:\n%1").arg(gigabitsText(*medium))},
                             LabelTone::Pill);
        return;
    }
    // Measured links have their own captions.
    if (!busiest || (!scene.knowsBandwidth() && scene.machineOf(0) && scene.machineOf(0)->mbitPerS())) return;
    const bool limits = !scene.bottleneck.rank && scene.isBottleneck(busiest->link);
    const QString name = hasOthers ? tr("Other links:") : tr("Links:");
    const double rate = scene.load.busiest().value_or(LinkRates::Load{}).bytesPerSecond;
    const LinkTerms terms = links.between(kNone, kNone);
    constexpr double kSharedMargin = 1.1;
    const std::optional<double> utilisation = busiestWorkerUtilisation(scene);
    const bool isShared = utilisation > kSharedMargin * trafficFractionOf(scene, *busiest);
    QStringList wordings;
    if (!scene.knowsBandwidth())
        wordings << (rate > 0 && scene.hasRun() ? tr("Busiest link:\n%1").arg(bandwidthText(rate))
                                                : QString());
    else if (limits && scene.bottleneck.kind == BottleneckKind::Latency)
        wordings << tr("%1 %2 latency").arg(name, latencyText(terms.latency))
                 << tr("%1\nlatency").arg(latencyText(terms.latency));
    else
        wordings = linkWordings(name, terms.bytesPerSecond, utilisation, isShared);
    wordings.removeAll(QString());
    labels.paintInCorner(painter, scene.theme, wordings, limits ? LabelTone::Pill : LabelTone::Muted);
}

}  // namespace rondo::ui
