#include "ui/views/topology/ring_diagram.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <set>

#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/rank_groups.h"

namespace rondo::ui {

namespace {

constexpr int kMaxRingWithSideBars = 6, kMaxRingWithCaptions = 12;

/// `count` points at equal distances along an ellipse around the origin, clockwise from the top.
std::vector<QPointF> evenlyOnEllipse(int count, QSizeF radii) {
    constexpr int kSamples = 180;
    const double start = count == 2 ? -std::numbers::pi / 2 : 0;  // two workers stand side by side
    QPolygonF outline;
    for (int i = 0; i <= kSamples; ++i) {
        const double angle = start + 2 * std::numbers::pi * i / kSamples;
        outline << QPointF(radii.width() * std::sin(angle), -radii.height() * std::cos(angle));
    }
    std::vector<QPointF> points;
    points.reserve(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i)
        points.push_back(count == 1 ? QPointF() : pointAlong(outline, 1.0 * i / count));
    return points;
}

double ellipseLength(QSizeF radii) {
    return 2 * std::numbers::pi * std::hypot(radii.width(), radii.height()) / std::numbers::sqrt2;
}

/// The unit normal of the ellipse at a point on it.
QPointF outwardAt(QPointF point, QSizeF radii) {
    const QPointF normal(point.x() / (radii.width() * radii.width()),
                         point.y() / (radii.height() * radii.height()));
    return normal / std::max(1e-12, distanceBetween(normal, {}));
}

bool anyLinkTouches(const DiagramLayout& layout, const std::vector<QRectF>& boxes, double margin) {
    constexpr int kSamples = 40;
    for (const QRectF& box : boxes)
        for (const DiagramLink& link : layout.links)
            for (int i = 0; i <= kSamples; ++i)
                if (box.adjusted(-margin, -margin, margin, margin).contains(link.at(1.0 * i / kSamples)))
                    return true;
    return false;
}

/// One arrow for each pair of nodes that one of these links joins.
void connectPairs(DiagramLayout& layout, const std::vector<LinkId>& links) {
    std::set<std::pair<const DiagramNode*, const DiagramNode*>> joined;
    for (const LinkId link : links) {
        const DiagramNode *from = layout.nodeOf(link.from), *to = layout.nodeOf(link.to);
        if (!from || !to || from == to || !joined.emplace(from, to).second) continue;
        const QPointF way = to->box.center() - from->box.center();
        layout.links.push_back(
            DiagramLink::between(link, *from, *to, false, 0.08 * QPointF(way.y(), -way.x())));
    }
}

}  // namespace

int RingDiagram::chunks() const {
    if (plan().rounds() == 0 || plan().collective == Collective::Hierarchical) return 0;
    return plan().collective == Collective::Naive ? 1 : plan().ranks;
}

DiagramLayout RingDiagram::arrange(const QRectF& area) {
    // One or two lost workers keep their places, from which they can be started again. The Map has all of
    // them.
    constexpr int kMaxLostShown = 2;
    std::vector<int> ranks = scene_.workerRanks();
    const bool showsLost = std::ssize(ranks) - scene_.presentWorkers() <= kMaxLostShown;
    if (!showsLost) std::erase_if(ranks, [this](int rank) { return !scene_.isPresent(rank); });
    const int workers = static_cast<int>(ranks.size());
    const double unit = scene_.unit(),
                 largest = nodeSizeFor(area.height() / (scene_.theme.sparse || scene_.onStage ? 4.8 : 5.5));
    const QSizeF bars(std::min(0.8 * chunks(), 4.0) * unit, std::min(1.7 * unit, 0.6 * largest));
    const auto radiiWithin = [&](double marginX, double marginY) {
        const double y = std::max(1.0, (area.height() - largest) / 2 - marginY);
        const double stretch = (workers <= 4                      ? 1.35
                                : workers <= kMaxRingWithSideBars ? 1.7
                                                                  : 2.4) *
                               (scene_.theme.sparse ? 1.3 : 1);
        const double x = std::clamp((area.width() - largest) / 2 - marginX, 1.0, stretch * y);
        return scene_.onStage ? QSizeF(std::min(x, 1.2 * y), std::min(x, y)) : QSizeF(x, y);
    };
    const QSizeF withBars =
        radiiWithin(bars.width() + 10, workers > kMaxRingWithSideBars ? bars.height() + 6 : 11);
    const bool hasBars = showsLost && !scene_.onStage && chunks() > 0 && workers <= 16 &&
                         bars.height() >= 0.8 * unit &&
                         ellipseLength(withBars) / workers >= std::max(3.2 * unit, bars.width() + 4);
    radii_ = hasBars ? withBars : radiiWithin(scene_.onStage ? 8 : 2.5 * unit, 8);
    centre_ = area.center();

    const double length = ellipseLength(radii_);
    const bool grouped =
        workers > std::clamp(static_cast<int>(length / ((scene_.onStage ? 2.4 : 3.3) * unit)), 4, 32);
    DiagramLayout layout;
    layout.nodes = groupWorkers(
        scene_, ranks, grouped ? std::clamp(static_cast<int>(length / (5.5 * unit)), 4, 12) : workers);
    const int count = static_cast<int>(layout.nodes.size());
    const double size = count == 1 ? std::min(2 * largest, area.height() / 2)
                                   : std::min(largest, nodeSizeFor(0.5 * length / std::max(count, 1)));
    const std::vector<QPointF> points = evenlyOnEllipse(count, radii_);
    for (std::size_t i = 0; i < points.size(); ++i)
        layout.nodes[i].box = boxAround(centre_ + points[i], size, size);
    bars_.clear();
    if (hasBars && !grouped) placeBars(layout, bars);
    if (plan().collective == Collective::Hierarchical) {
        connectPairs(layout, plan().links());
        return layout;
    }
    // On a flat ring, full arcs would run through the bars.
    for (const double roundness : {1.0, 0.85, 0.7, 0.55, 0.4, 0.2, 0.0}) {
        layout.links.clear();
        connectNeighbours(layout, roundness);
        if (!anyLinkTouches(layout, bars_, 0.35 * unit)) break;
    }
    return layout;
}

void RingDiagram::connectNeighbours(DiagramLayout& layout, double roundness) const {
    std::vector<const DiagramNode*> present;
    for (const DiagramNode& node : layout.nodes)
        if (scene_.isPresent(node.rank)) present.push_back(&node);
    // A worker that returns gets its own place back, but the last rank.
    std::ranges::sort(present, {}, [this](const DiagramNode* node) { return scene_.rankAt(node->rank); });
    for (std::size_t i = 0; present.size() > 1 && i < present.size(); ++i) {
        const DiagramNode &from = *present[i], &to = *present[(i + 1) % present.size()];
        const QPointF way = to.box.center() - from.box.center();
        // About the sagitta of a circle's arc between the two, so that the links join into a ring.
        const double bulge =
            std::min(0.25, 0.4 * std::tan(std::numbers::pi / 2 / static_cast<double>(layout.nodes.size())));
        const LinkId link{from.rank + from.count - 1, to.rank};
        layout.links.push_back(
            DiagramLink::between(link, from, to, false, QPointF(way.y(), -way.x()) * bulge * roundness));
    }
}

void RingDiagram::placeBars(const DiagramLayout& layout, QSizeF size) {
    for (const DiagramNode& node : layout.nodes) {
        const QPointF outward = outwardAt(node.box.center() - centre_, radii_);
        const double radius = node.box.width() / 2 + 7;
        QPointF offset;
        if (std::ssize(layout.nodes) <= kMaxRingWithSideBars) {
            // Beside the node, which leaves the full height to the ring.
            const double lift =
                std::abs(outward.y()) > 0.8 ? std::copysign(size.height() / 2 + 8, outward.y()) : 0;
            offset = {std::copysign(radius + size.width() / 2, outward.x() + 0.01), lift};
        } else {
            const double clear =
                std::min((radius + size.width() / 2) / std::max(std::abs(outward.x()), 1e-6),
                         (radius - 2 + size.height() / 2) / std::max(std::abs(outward.y()), 1e-6));
            offset = outward * clear;
        }
        bars_.push_back(boxAround(node.box.center() + offset, size.width(), size.height()));
    }
}

std::vector<std::vector<int>> RingDiagram::chunkSums() const {
    const int workers = plan().ranks, count = chunks();
    std::vector sums(bars_.size(), std::vector(static_cast<std::size_t>(count), 1));
    for (const ExchangeFrame::Transfer& transfer : frame().transfers) {
        const int chunk = count == 1 ? 0 : transfer.message.chunk;
        const std::size_t receiver = transfer.message.to.index();
        if (transfer.progress < 1 || receiver >= sums.size() || chunk < 0 || chunk >= count) continue;
        // The chunk that arrives in round r has passed r + 1 workers, and the receiver adds its own.
        sums[receiver][static_cast<std::size_t>(chunk)] = std::min(workers, transfer.round + 2);
    }
    return sums;
}

QColor RingDiagram::colourOf(const Message& message) const {
    return chunks() > 1 && !bars_.empty() && message.chunk >= 0 ? classColour(message.chunk) : QColor();
}

void RingDiagram::paintBars(QPainter& painter, LabelPlacer& labels) const {
    const auto sums = chunkSums();
    painter.setPen(Qt::NoPen);
    for (std::size_t worker = 0; worker < sums.size(); ++worker) {
        if (!scene_.isPresent(static_cast<int>(worker))) continue;
        const QRectF& box = bars_[worker];
        labels.reserve(box);
        const double pitch = box.width() / std::max(1, chunks()), radius = std::min(2.0, pitch / 4);
        for (int chunk = 0; chunk < chunks(); ++chunk) {
            QRectF bar(box.left() + chunk * pitch, box.top(), 0.82 * pitch, box.height());
            painter.setBrush(scene_.theme.grid);
            painter.drawRoundedRect(bar, radius, radius);
            bar.setTop(bar.bottom() -
                       box.height() * sums[worker][static_cast<std::size_t>(chunk)] / plan().ranks);
            painter.setBrush(chunks() > 1 ? classColour(chunk) : scene_.theme.communication);
            painter.drawRoundedRect(bar, radius, radius);
        }
    }
}

/// The all-to-all links, which would hide the ring if they were drawn like its own.
void RingDiagram::paintShortcuts(QPainter& painter) const {
    const auto& nodes = layout().nodes;
    painter.setPen(QPen(scene_.theme.border, 1));
    for (std::size_t i = 0; i < nodes.size(); ++i)
        for (std::size_t j = i + 2; j < nodes.size() - (i == 0 ? 1 : 0); ++j)
            painter.drawLine(nodes[i].box.center(), nodes[j].box.center());
}

void RingDiagram::paintLive(QPainter& painter, LabelPlacer& labels) const {
    if (plan().allToAll) paintShortcuts(painter);
    paintBars(painter, labels);
    paintLinks(painter, labels, scene_, layout());
    paintWorkers(painter, labels);
    const bool sparse = scene_.theme.sparse || scene_.onStage;
    const bool crowded = std::ssize(layout().nodes) > (sparse ? kMaxRingWithSideBars : kMaxRingWithCaptions);
    const std::vector<int> captioned = paintCommonCaption(
        painter, labels, scene_, layout(), centre_, plan().allToAll ? LabelTone::Pill : LabelTone::Muted);
    for (const DiagramNode& node : layout().nodes) {
        if (std::ranges::find(captioned, node.rank) != captioned.end()) continue;
        const bool routine = node.count == 1 && !scene_.isBlocked(node.rank);
        if (crowded && routine && scene_.focus.machineOf(node.rank).isEmpty()) continue;
        const QPointF outward = outwardAt(node.box.center() - centre_, radii_);
        const LabelSide vertical = outward.y() > 0 ? LabelSide::Above : LabelSide::Below;
        const LabelSide inner = outward.x() > 0 ? LabelSide::Left : LabelSide::Right;
        const LabelSide outer = outward.x() > 0 ? LabelSide::Right : LabelSide::Left;
        if (scene_.machineOf(node.rank) && !bars_.empty()) {
            // The machines' captions would crowd the ring's centre.
            DiagramNode withBars = node;
            withBars.box |= bars_.at(static_cast<std::size_t>(&node - layout().nodes.data()));
            paintWorkerCaption(painter, labels, scene_, withBars, {outer, inner, vertical});
            continue;
        }
        paintWorkerCaption(
            painter, labels, scene_, node,
            std::abs(outward.x()) < 0.3
                ? std::vector{vertical, inner}
                : std::vector{outer, inner, vertical,
                              vertical == LabelSide::Above ? LabelSide::Below : LabelSide::Above});
    }
    paintLinkCaptions(painter, labels, scene_, layout());
}

QStringList RingDiagram::legend() const {
    if (plan().ranks == 1)
        return {tr("One worker computes every gradient, so nothing is sent"), tr("No communication")};
    if (plan().collective == Collective::SendFirst)
        return {tr("Every worker sends first and waits for its neighbour to receive: a deadlock"),
                tr("Deadlock")};
    if (plan().collective == Collective::Naive)
        return {tr("The whole gradient goes from worker to worker, so only one link is busy at a time"),
                tr("Only one link is busy at a time")};
    if (plan().collective == Collective::Hierarchical)
        return {
            tr("Each site sums its own gradients first, so each worker sends only its chunk over the uplink"),
            tr("Sites sum locally, then exchange chunks")};
    if (plan().allToAll) return {tr("Compressed chunks go straight to their owners, then around the ring")};
    if (plan().compressed) return {tr("Compressed gradients travel around the ring")};
    if (!bars_.empty())
        return {tr("Each bar is a chunk; it fills as gradients are summed"), tr("Bars: chunks being summed")};
    if (std::ssize(layout().nodes) < plan().ranks)
        return {tr("Each stack is a group of consecutive workers in the ring"),
                tr("Stacks: groups of workers")};
    return {tr("In each step, every worker sends one chunk to its neighbour")};
}

QString RingDiagram::tipAt(QPointF point) const {
    const auto sums = chunkSums();
    for (std::size_t worker = 0; worker < sums.size(); ++worker) {
        const QRectF& box = bars_[worker];
        if (!box.contains(point) || chunks() == 0 || !scene_.isPresent(static_cast<int>(worker))) continue;
        const int chunk =
            std::min(chunks() - 1, static_cast<int>((point.x() - box.left()) / box.width() * chunks()));
        return tr("%1, chunk %2: %3 of %4 gradients summed")
            .arg(scene_.nameOf(static_cast<int>(worker)))
            .arg(chunk)
            .arg(sums[worker][static_cast<std::size_t>(chunk)])
            .arg(plan().ranks);
    }
    return {};
}

}  // namespace rondo::ui
