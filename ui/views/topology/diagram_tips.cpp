#include "ui/views/topology/diagram_tips.h"

#include <QStringList>
#include <set>

#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/tr.h"
#include "ui/views/topology/batch_parts.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

QStringList faultTipLines(const DiagramScene& scene, const FaultHappened* fault) {
    if (!fault) return {};
    return {faultTip(*fault, scene.names()), whatFollows(scene.spec(), *fault)};
}

QString markedIfPredicted(const DiagramScene& scene, const QString& text) {
    return scene.hasRun() ? text : tr("%1 (predicted)").arg(text);
}

QString nodeTipTitle(const DiagramScene& scene, const DiagramNode& node) {
    const RankNames names = scene.names().ofClients();
    if (node.count > 1)
        return tr("%1 to %2").arg(rankName(node.rank, names), rankWord(node.rank + node.count - 1, names));
    if (names.clients) return rankName(node.rank, names);
    const auto stages = node.rank < scene.workers() ? StageWords::of(scene.resolved()) : std::nullopt;
    return stages ? stages->tip(node.rank) : scene.nameOf(node.rank);
}

}  // namespace

QString describeNode(const DiagramScene& scene, const DiagramNode& node, const QString& heading) {
    QStringList lines{heading.isEmpty() ? nodeTipTitle(scene, node) : heading};
    // The lanes and machines of such a run are those of the clients' hosts.
    const bool isHosted = scene.names().hostedClients > 0;
    if (node.count == 1 && isHosted) {
        if (scene.isByzantine(node.rank)) lines << tr("Byzantine");
        lines << faultTipLines(scene, scene.faultOf(node.rank));
    }
    if (isHosted) return lines.join(QLatin1Char('\n'));
    if (node.count == 1) {
        if (!scene.isPresent(node.rank)) lines << tr("Not in the run at this time");
        if (const MeasuredMachine* machine = scene.machineOf(node.rank))
            lines << QString::fromStdString(machine->text());
        if (scene.isByzantine(node.rank)) lines << tr("Byzantine");
        if (const double speed = scene.speedOf(node.rank); speed != 1) lines << tr("%1× speed").arg(speed);
        if (const QString samples = BatchParts(scene).textOf(node.rank); !samples.isEmpty())
            lines << tr("%1 of each global batch").arg(samples);
        lines << faultTipLines(scene, scene.faultOf(node.rank));
        if (const auto span = scene.showsMoment() ? scene.spanOf(node.rank) : std::nullopt)
            lines << (span->isLocalTraining() ? tr("Local training")
                                              : phaseSentence(span->phase, span->fused));
    }
    if (const TimeSplit shares = scene.sharesOf(node.rank, node.count); shares != TimeSplit{})
        lines << markedIfPredicted(
            scene, tr("%1 compute, %2 transfer, %3 waiting")
                       .arg(shortPercentText(shares.compute), shortPercentText(shares.transfer),
                            shortPercentText(shares.waiting)));
    return lines.join(QLatin1Char('\n'));
}

QString describeLink(const DiagramScene& scene, const DiagramLink& link) {
    const auto [from, to] = link.link;
    const bool own = from == to;
    QStringList lines{own           ? tr("Link of %1").arg(rankWord(from, scene.names()))
                      : link.twoWay ? tr("%1 ↔ %2").arg(scene.nameOf(from), scene.nameOf(to))
                                    : tr("%1 → %2").arg(scene.nameOf(from), scene.nameOf(to))};
    lines << faultTipLines(scene, scene.faultOf(link.link));
    if (scene.run().isRelayed(link.link))
        lines << tr("Relayed through the host, because they cannot connect directly");
    if (scene.machineOf(from) && scene.machineOf(to)) {
        for (const int rank : std::set{from, to})
            lines << tr("%1: %2").arg(scene.nameOf(rank),
                                      QString::fromStdString(scene.machineOf(rank)->text()));
    } else if (scene.knowsBandwidth()) {
        const ClusterLinks cluster = scene.links();
        const LinkTerms terms = own ? cluster.nic(from) : cluster.between(from, to);
        lines << tr("%1, %2 latency").arg(bandwidthText(terms.bytesPerSecond), latencyText(terms.latency));
    }
    if (const auto utilisation = utilisationOf(scene, link)) {
        const QString name = linkName(scene.events().capacities().behind(link.link), scene.events());
        lines << markedIfPredicted(scene, tr("%1: %2 utilisation").arg(name, shortPercentText(*utilisation)));
    }
    LinkCounter sent;
    const auto count = [&](LinkId id, qint64 bytes, qint64 messages) {
        if (own ? id.from != from && id.to != from : !link.carries(id)) return;
        sent.payloadBytes += bytes;
        sent.messages += messages;
    };
    if (!ranksWithMessages(scene.run()))
        for (const auto& [id, counter] : scene.run().links())
            count(id, counter.payloadBytes, counter.messages);
    else if (const std::optional<Report>& report = scene.run().result())
        for (const LinkReport& one : report->links)
            count({one.from.value, one.to.value}, one.traffic.payloadBytes, one.traffic.messages);
    if (sent.messages > 0)
        lines << tr("%1 of payload in %2")
                     .arg(bytesText(static_cast<double>(sent.payloadBytes)),
                          countedText(sent.messages, tr("1 message"), tr("%1 messages")));
    if (const double seconds = scene.run().duration(); sent.messages > 0 && seconds > 0)
        lines << (own || link.twoWay ? tr("%1 on average, both directions together") : tr("%1 on average"))
                     .arg(bandwidthText(static_cast<double>(sent.payloadBytes) / seconds));
    return lines.join(QLatin1Char('\n'));
}

}  // namespace rondo::ui
