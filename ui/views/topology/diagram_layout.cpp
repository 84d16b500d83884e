#include "ui/views/topology/diagram_layout.h"

#include <QLineF>
#include <algorithm>
#include <cmath>
#include <limits>

namespace rondo::ui {

namespace {

template <class Item, class Test>
const Item* firstMatching(const std::vector<Item>& items, Test test) {
    const auto found = std::find_if(items.begin(), items.end(), test);
    return found == items.end() ? nullptr : &*found;
}

}  // namespace

double distanceBetween(QPointF a, QPointF b) {
    return std::hypot(a.x() - b.x(), a.y() - b.y());
}

double distanceToSegment(QPointF point, QPointF from, QPointF to) {
    const QPointF way = to - from;
    const double square = QPointF::dotProduct(way, way);
    const double along =
        square > 0 ? std::clamp(QPointF::dotProduct(point - from, way) / square, 0.0, 1.0) : 0;
    return distanceBetween(point, from + way * along);
}

QPolygonF startOf(const QPolygonF& path, double progress) {
    double length = 0;
    for (qsizetype i = 1; i < path.size(); ++i) length += distanceBetween(path[i - 1], path[i]);
    double left = progress * length;
    for (qsizetype i = 1; i < path.size(); ++i) {
        const double piece = distanceBetween(path[i - 1], path[i]);
        if (left < piece)
            return QPolygonF(path.first(i)) << path[i - 1] + (path[i] - path[i - 1]) * (left / piece);
        left -= piece;
    }
    return path;
}

QPointF pointAlong(const QPolygonF& path, double progress) {
    return startOf(path, progress).back();
}

QRectF boxAround(QPointF centre, double width, double height) {
    return {centre.x() - width / 2, centre.y() - height / 2, width, height};
}

QPointF DiagramNode::edgeTowards(QPointF target, double gap) const {
    const double length = distanceBetween(box.center(), target);
    if (length == 0) return target;
    const QPointF way = (target - box.center()) / length;
    const double reach = round ? box.width() / 2
                               : 0.5 / std::max(std::abs(way.x()) / std::max(box.width(), 1.0),
                                                std::abs(way.y()) / std::max(box.height(), 1.0));
    if (round && count > 1) gap += kStackDepth * box.width() * std::max(0.0, way.x() - way.y());
    return box.center() + way * std::min(reach + gap, length);
}

DiagramLink DiagramLink::between(LinkId link, const DiagramNode& from, const DiagramNode& to, bool twoWay,
                                 QPointF bow) {
    constexpr double kGap = 3;
    // Both tangents of a parabola point at its control point, which is twice as far out as its middle.
    const QPointF control = (from.box.center() + to.box.center()) / 2 + 2 * bow;
    const bool straight = bow.isNull();
    DiagramLink made{link,
                     from.edgeTowards(straight ? to.box.center() : control, kGap),
                     to.edgeTowards(straight ? from.box.center() : control, kGap),
                     {},
                     twoWay};
    if (!straight) made.bow = (control - (made.from + made.to) / 2) / 2;
    return made;
}

QPointF DiagramLink::at(double progress) const {
    return from + (to - from) * progress + bow * (4 * progress * (1 - progress));
}

QPolygonF DiagramLink::polyline(double begin, double end) const {
    const int pieces = bow.isNull() ? 1 : 12;
    QPolygonF points;
    for (int i = 0; i <= pieces; ++i) points << at(begin + (end - begin) * i / pieces);
    return points;
}

const DiagramNode* DiagramLayout::nodeOf(int rank) const {
    return firstMatching(nodes, [rank](const DiagramNode& node) { return node.holds(rank); });
}

const DiagramNode* DiagramLayout::nodeAt(QPointF point) const {
    return firstMatching(nodes, [point](const DiagramNode& node) {
        return node.round ? distanceBetween(point, node.box.center()) <= node.box.width() / 2 + 2
                          : node.box.contains(point);
    });
}

const DiagramLink* DiagramLayout::linkOf(LinkId link) const {
    return firstMatching(links, [link](const DiagramLink& line) { return line.carries(link); });
}

const DiagramLink* DiagramLayout::linkAt(QPointF point, double reach) const {
    const DiagramLink* nearest = nullptr;
    for (const DiagramLink& link : links) {
        const QPolygonF points = link.polyline();
        for (qsizetype i = 1; i < points.size(); ++i) {
            const double distance = distanceToSegment(point, points[i - 1], points[i]);
            if (distance > reach) continue;
            reach = distance;
            nearest = &link;
        }
    }
    return nearest;
}

const DiagramHandle* DiagramLayout::handleAt(QPointF point) const {
    return firstMatching(handles,
                         [point](const DiagramHandle& handle) { return handle.box.contains(point); });
}

int DiagramLayout::neighbourTowards(int rank, QPointF direction) const {
    const DiagramNode* here = nodeOf(rank);
    if (!here) return nodes.empty() ? rank : nodes.front().rank;
    double lowestCost = std::numeric_limits<double>::infinity();
    for (const DiagramNode& node : nodes) {
        const QPointF way = node.box.center() - here->box.center();
        const double ahead = QPointF::dotProduct(way, direction);
        // A sideways offset counts double, because the key asks for a direction.
        const double cost = ahead + 2 * distanceBetween(way, direction * ahead);
        if (ahead <= 0.5 || cost >= lowestCost) continue;
        lowestCost = cost;
        rank = node.rank;
    }
    return rank;
}

}  // namespace rondo::ui
