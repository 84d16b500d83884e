#include "ui/views/topology/rack_diagram.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>
#include <set>
#include <tuple>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/rank_groups.h"

namespace rondo::ui {

namespace {

std::vector<int> consecutiveNumbers(int first, int end) {
    std::vector<int> numbers(static_cast<std::size_t>(std::max(0, end - first)));
    std::iota(numbers.begin(), numbers.end(), first);
    return numbers;
}

}  // namespace

DiagramLayout RackDiagram::arrange(const QRectF& area) {
    const double unit = scene_.unit();
    const int size = plan().rackSize, workers = static_cast<int>(scene_.workerRanks().size());
    const int count = (workers + size - 1) / size;
    const int maxBoxes = std::clamp(static_cast<int>(area.width() / (9 * unit)), 2, 8);
    // If not all racks fit, those with outliers and the first ones keep their boxes and the rest are stacked.
    std::vector<int> shown = scene_.outliers();
    for (int& rank : shown) rank /= size;
    shown.push_back(0);
    racks_.clear();
    for (const DiagramNode& group :
         groupRanks(consecutiveNumbers(0, count), count > maxBoxes ? std::max(4, maxBoxes) : count, shown))
        racks_.push_back({group});

    const auto boxes = static_cast<double>(racks_.size());
    const double pitch = std::min(area.width() / boxes, 24 * unit),
                 width = pitch - std::min(0.14 * pitch, 3 * unit);
    const double bottom = area.bottom() - 1.4 * unit;
    const double top = std::min(area.top() + std::max(0.27 * area.height(), 2.5 * unit), bottom - 1);
    switch_ = boxAround({area.center().x(), area.top() + 0.7 * unit}, (2 + boxes) * unit, 1.2 * unit);
    DiagramLayout layout;
    double x = area.center().x() - pitch * (boxes - 1) / 2;
    for (Rack& rack : racks_) {
        rack.racks.box = QRectF(x - width / 2, top, width, bottom - top);
        fill(rack, layout);
        x += pitch;
    }
    connect(layout);
    return layout;
}

void RackDiagram::fill(const Rack& rack, DiagramLayout& layout) const {
    const int size = plan().rackSize, first = rack.racks.rank * size;
    const int end = std::min(first + rack.racks.count * size, static_cast<int>(scene_.workerRanks().size()));
    const QRectF& box = rack.racks.box;
    const double side = std::min(box.width(), box.height());
    const int maxNodes = rack.racks.count > 1 ? 1 : side >= 9.5 * scene_.unit() && end - first <= 8 ? 8 : 4;
    std::vector<DiagramNode> nodes = groupWorkers(scene_, consecutiveNumbers(first, end), maxNodes);
    if (nodes.empty()) return;
    const auto count = static_cast<double>(nodes.size());
    const double diameter = nodeSizeFor(side * (count == 1 ? 0.45 : count <= 4 ? 0.29 : 0.2));
    // The first and last workers flank the uplink, and the outermost ones reach the padding of the box.
    const double reach = count == 4 ? std::numbers::sqrt2 : 1, padding = diameter + 0.2 * side;
    const double rx = reach * std::min(box.width() - padding, 1.3 * (box.height() - padding)) / 2;
    const double ry = reach * std::min(box.height() - padding, 1.5 * (box.width() - padding)) / 2;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        const double angle = 2 * std::numbers::pi * (static_cast<double>(i) + 0.5) / count;
        const QPointF offset = count == 1 ? QPointF() : QPointF(rx * std::sin(angle), -ry * std::cos(angle));
        nodes[i].box = boxAround(box.center() + offset, diameter, diameter);
        layout.nodes.push_back(nodes[i]);
    }
}

void RackDiagram::connect(DiagramLayout& layout) {
    std::vector<LinkId> links = plan().links();
    for (LinkId& link : links) link = {scene_.placeOf(link.from), scene_.placeOf(link.to)};
    std::ranges::sort(links);
    const auto portOf = [](const Rack& rack) {
        return DiagramNode{.box = boxAround({rack.racks.box.center().x(), rack.racks.box.top()}, 2, 2)};
    };
    std::set<std::pair<const DiagramNode*, const DiagramNode*>> drawn;
    stubs_.clear();
    for (const LinkId link : links) {
        const DiagramNode *from = layout.nodeOf(link.from), *to = layout.nodeOf(link.to);
        if (!from || !to || from == to) continue;
        const Rack *sender = rackOf(link.from), *receiver = rackOf(link.to);
        if (sender != receiver) {
            racks_[static_cast<std::size_t>(sender - racks_.data())].leaving.push_back(link);
            if (plan().collective == Collective::Hierarchical) continue;  // every worker would have both
            if (drawn.emplace(from, nullptr).second)
                stubs_.push_back(DiagramLink::between(link, *from, portOf(*sender)));
            if (drawn.emplace(nullptr, to).second)
                stubs_.push_back(DiagramLink::between(link, portOf(*receiver), *to));
        } else if (drawn.insert(std::minmax({from, to})).second) {
            const bool twoWay = std::ranges::binary_search(links, LinkId{link.to, link.from});
            layout.links.push_back(DiagramLink::between(link, *from, *to, twoWay));
        }
    }
    inside_ = layout;
    const double span = racks_.back().racks.box.right() - racks_.front().racks.box.left();
    for (Rack& rack : racks_) {
        if (rack.leaving.empty()) continue;
        const QPointF port = portOf(rack).box.center() - QPointF(0, 3);
        const double offset = (port.x() - switch_.center().x()) / span * switch_.width();
        rack.uplink = {rack.leaving.front(), port, {switch_.center().x() + offset, switch_.bottom() + 4}};
        layout.links.push_back(rack.uplink);
    }
}

const RackDiagram::Rack* RackDiagram::rackOf(int rank) const {
    const int index = rank / plan().rackSize;
    const auto found =
        std::ranges::find_if(racks_, [index](const Rack& rack) { return rack.racks.holds(index); });
    return found == racks_.end() ? nullptr : &*found;
}

DiagramLink RackDiagram::shownUplink(const Rack& rack) const {
    constexpr std::size_t kMaxCompared = 64;
    const auto candidates = std::span(rack.leaving).first(std::min(rack.leaving.size(), kMaxCompared));
    DiagramLink uplink = rack.uplink;
    uplink.twoWay = true;
    uplink.link = std::ranges::max(candidates, {}, [this](LinkId link) {
        return std::tuple(scene_.faultOf(link) != nullptr, scene_.isBottleneck(link),
                          scene_.load.busierBytesPerSecond(link));
    });
    return uplink;
}

std::optional<QPointF> RackDiagram::pointOn(LinkId link, double progress) const {
    const Rack *sender = rackOf(link.from), *receiver = rackOf(link.to);
    if (sender == receiver || !sender || !receiver) return Diagram::pointOn(link, progress);
    if (sender->leaving.empty() || receiver->leaving.empty()) return std::nullopt;
    // Parallel messages follow each other closely, and only the first few are drawn.
    const auto few = std::span(sender->leaving).first(std::min<std::size_t>(sender->leaving.size(), 4));
    const auto index = std::ranges::find(few, link) - few.begin();
    if (index == std::ssize(few)) return std::nullopt;
    const QPolygonF path{sender->uplink.from, sender->uplink.to, receiver->uplink.to, receiver->uplink.from};
    return pointAlong(path, std::pow(progress, 1.7 + 0.35 * static_cast<double>(index)));
}

void RackDiagram::paintStatic(QPainter& painter, LabelPlacer& labels) const {
    const Theme& theme = scene_.theme;
    const bool known = scene_.knowsBandwidth();
    const QString bandwidth = bandwidthText(scene_.links().nic(kNone).bytesPerSecond);
    for (const Rack& rack : racks_) {
        const DiagramNode& racks = rack.racks;
        painter.setPen(QPen(theme.border, 1.2));
        painter.setBrush(theme.raised);
        for (int copy = racks.count > 1 ? 2 : 0; copy >= 0; --copy)
            painter.drawRoundedRect(racks.box.translated(4 * copy, -4 * copy), kCardRadius, kCardRadius);
        const QString name = racks.count > 1
                                 ? tr("Racks %1–%2").arg(racks.rank).arg(racks.rank + racks.count - 1)
                                 : tr("Rack %1").arg(racks.rank);
        labels.paint(painter, theme,
                     {{known ? tr("%1 · %2").arg(name, bandwidth) : name, name},
                      racks.box,
                      {LabelSide::Below},
                      LabelTone::Plain,
                      racks.box.width() + 8});
    }
    paintSwitch(painter, switch_, theme);
    labels.reserve(switch_);
}

void RackDiagram::paintLive(QPainter& painter, LabelPlacer& labels) const {
    DiagramLayout uplinks;
    for (const Rack& rack : racks_)
        if (!rack.leaving.empty()) uplinks.links.push_back(shownUplink(rack));
    paintLinks(painter, labels, scene_, inside_);
    paintLinks(painter, labels, scene_, uplinks);
    for (const DiagramLink& stub : stubs_) {
        paintArrow(painter, stub, arrowStyleFor(scene_.theme, std::nullopt));
        labels.reserve(stub);
    }
    paintUplinkLabel(painter, labels, uplinks);
    paintWorkers(painter, labels);
    for (const DiagramNode& node : layout().nodes) {
        const Rack* rack = rackOf(node.rank);
        if (rack && (rack->racks.count > 1 || (scene_.showsMoment() && !scene_.theme.sparse) ||
                     !scene_.focus.machineOf(node.rank).isEmpty()))
            paintWorkerCaption(painter, labels, scene_, node, {LabelSide::Below, LabelSide::Above},
                               rack->racks.box.width());
    }
}

void RackDiagram::paintUplinkLabel(QPainter& painter, LabelPlacer& labels,
                                   const DiagramLayout& uplinks) const {
    // A worker's slow NIC has a label of its own, and says nothing about the uplinks.
    const auto uplink = std::ranges::find_if(uplinks.links, [this](const DiagramLink& one) {
        return !scene_.hasSlowNic(one.link.from) && !scene_.hasSlowNic(one.link.to);
    });
    if (uplink == uplinks.links.end() || !hasKnownBandwidth(scene_.spec())) return;
    const ClusterLinks links = scene_.links();
    const bool shared = scene_.cluster().link.sharing == LinkSharing::Fair;
    const LinkTerms terms = links.terms({{NetworkLink::Kind::Uplink}});
    const int owner = uplink->link.from;
    const auto utilisation =
        scene_.load.utilisation({NetworkLink::Kind::Uplink, shared ? links.siteOf(owner) : owner});
    const QStringList wordings =
        scene_.bottleneck.kind == BottleneckKind::Latency && scene_.isBottleneck(uplink->link)
            ? QStringList{tr("uplink %1 latency")
                              .arg(latencyText(links.between(owner, uplink->link.to).latency))}
            : linkWordings(tr("uplink"), terms.bytesPerSecond, utilisation, !shared);
    // Below the switch, the label may hide the uplinks.
    for (const LabelSide side : {LabelSide::Right, LabelSide::Left, LabelSide::Below})
        if (labels.paint(painter, scene_.theme,
                         {wordings,
                          switch_.adjusted(-scene_.unit(), 0, scene_.unit(), 0),
                          {side},
                          scene_.standsOut(uplink->link) ? LabelTone::Alert : LabelTone::Pill}))
            return;
}

QStringList RackDiagram::legend() const {
    if (plan().collective == Collective::Hierarchical)
        return {
            tr("Each rack sums its own gradients first, so each worker sends only its chunk over the uplink"),
            tr("Racks sum locally, then exchange chunks")};
    return {tr("The collective ignores the racks, so its messages cross the uplinks"),
            tr("Messages cross the uplinks")};
}

}  // namespace rondo::ui
