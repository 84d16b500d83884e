// paintRacks() and paintRackNames() of diagram_painting.h.
#include <QPainterPath>
#include <algorithm>
#include <utility>

#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/site_words.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kMaxOutlinedRacks = 16;

constexpr double kRackMarginUnits = 0.3;

bool hasSeveralRacks(const DiagramScene& scene) {
    if (!scene.cluster().sites.empty()) return sitesHaveEffect(scene.spec()) && !clientsOf(scene.spec());
    const auto isApart = [&scene](const WorkerOverride& own) {
        return own.secondSwitch && scene.crossesRacks({0, static_cast<int>(own.worker)});
    };
    return scene.crossesRacks({0, scene.workers() + scene.servers() - 1}) ||
           std::ranges::any_of(scene.cluster().overrides, isApart);
}

/// The nodes of each outline, with their rack or site; empty if there are too many. The members of a site
/// that are not neighbours get separate outlines, because one would surround other workers too.
std::vector<std::pair<int, std::vector<DiagramNode>>> nodesByRack(const DiagramScene& scene,
                                                                  const DiagramLayout& layout) {
    const ClusterLinks links = scene.links();
    std::vector<DiagramNode> nodes = layout.nodes;
    std::ranges::sort(nodes, {}, &DiagramNode::rank);
    std::vector<std::pair<int, std::vector<DiagramNode>>> racks;
    for (int previous = kNone; const DiagramNode& node : nodes) {
        int rack = links.siteOf(node.rank);
        for (int other = 1; other < node.count; ++other)
            if (links.siteOf(node.rank + other) != rack) rack = kNone;
        const bool isNeighbour = std::exchange(previous, rack) == rack && node.rank != scene.workers();
        if (rack == kNone) continue;
        const auto last =
            std::find_if(racks.rbegin(), racks.rend(), [rack](const auto& one) { return one.first == rack; });
        if (last != racks.rend() && (isNeighbour || scene.cluster().sites.empty()))
            last->second.push_back(node);
        else
            racks.push_back({rack, {node}});
    }
    if (racks.size() > kMaxOutlinedRacks) racks.clear();
    return racks;
}

/// The box around the nodes, if they stand in one row.
std::optional<QRectF> rowAround(const std::vector<DiagramNode>& nodes) {
    QRectF box;
    for (const DiagramNode& node : nodes) box |= node.box;
    return box.height() < nodes.front().box.height() + 1 ? std::optional(box) : std::nullopt;
}

/// Surrounds the nodes, and joins each to the nearest earlier one.
QPainterPath outlineOfRack(std::vector<DiagramNode> nodes, double margin) {
    if (const auto row = rowAround(nodes)) {
        nodes.resize(1);
        nodes.front().box = *row;
    }
    QPainterPath outline;
    for (auto node = nodes.begin(); node != nodes.end(); ++node) {
        const QRectF box = node->box.adjusted(-margin, -margin, margin, margin);
        const double side = std::min(box.width(), box.height()),
                     radius = node->round ? side / 2 : kCardRadius;
        QPainterPath around, bridge(box.center());
        around.addRoundedRect(box, radius, radius);
        outline |= around;
        if (node == nodes.begin()) continue;
        const auto distanceTo = [&](const DiagramNode& other) {
            return distanceBetween(other.box.center(), box.center());
        };
        bridge.lineTo(std::ranges::min_element(nodes.begin(), node, {}, distanceTo)->box.center());
        outline |=
            QPainterPathStroker(QPen(Qt::black, side - 1, Qt::SolidLine, Qt::FlatCap)).createStroke(bridge);
    }
    return outline;
}

}  // namespace

void paintRacks(QPainter& painter, const DiagramScene& scene, const DiagramLayout& layout) {
    if (!hasSeveralRacks(scene)) return;
    for (const auto& [rack, nodes] : nodesByRack(scene, layout))
        painter.strokePath(outlineOfRack(nodes, kRackMarginUnits * scene.unit()),
                           QPen(scene.theme.mutedText, 1, Qt::DashLine));
}

void paintRackNames(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                    const DiagramLayout& layout) {
    using enum LabelSide;
    if (!hasSeveralRacks(scene)) return;
    const std::vector<SiteSpec>& sites = scene.cluster().sites;
    const QString rate = bandwidthText(scene.links().terms({{NetworkLink::Kind::Uplink}}).bytesPerSecond);
    const bool shared = scene.cluster().link.sharing == LinkSharing::Fair;
    const QString uplink = shared ? tr("%1 uplink").arg(rate) : tr("uplink %1 per worker").arg(rate);
    QRectF all;
    for (const DiagramNode& node : layout.nodes) all |= node.box;
    bool statesRate = false;
    for (const auto& [rack, nodes] : nodesByRack(scene, layout)) {
        const QString name = sites.empty()
                                 ? tr("Rack %1").arg(rack)
                                 : QString::fromStdString(sites[static_cast<std::size_t>(rack)].name);
        const auto row = rowAround(nodes);
        const QRectF anchor = row.value_or(nodes[nodes.size() / 2].box).adjusted(-2, 0, 2, 0);
        const LabelSide outwards = anchor.center().x() < all.center().x() + 1 ? Left : Right;
        std::vector sides = row ? std::vector{Above, Below, outwards} : std::vector{outwards, Above, Below};
        if (row && !sites.empty()) sides.pop_back();  // between two outlines, a name could mean either
        const auto paint = [&](const QString& text, LabelTone tone) {
            return labels.paint(painter, scene.theme, {{text}, anchor, sides, tone});
        };
        if (sites.empty() && paint(tr("%1 · %2").arg(name, uplink), LabelTone::Plain))
            statesRate = true;
        else if (!paint(name, LabelTone::Plain))
            paint(name, LabelTone::Pill);
    }
    if (statesRate) return;
    if (!sites.empty()) {
        labels.paintInCorner(painter, scene.theme, siteWordings(sites), LabelTone::Pill);
        return;
    }
    const QString name = hasSecondSwitch(scene.cluster())
                             ? tr("Two switches")
                             : tr("Racks of %1").arg(scene.cluster().groups.size);
    labels.paintInCorner(painter, scene.theme,
                         {tr("%1 · %2").arg(name, uplink), tr("%1\n%2").arg(name, uplink), name},
                         LabelTone::Pill);
}

}  // namespace rondo::ui
