#pragma once

#include <QPointF>
#include <QPolygonF>
#include <QRectF>
#include <QString>
#include <optional>
#include <vector>

#include "ui/run/store/links.h"

namespace rondo::ui {

/// How far the stack of a group reaches beyond its box, up and to the right, as a fraction of its width.
inline constexpr double kStackDepth = 0.12;

/// One rank in a diagram, or a group of `count` consecutive ranks that are drawn as one.
struct DiagramNode {
    int rank = 0;
    QRectF box = {};
    int count = 1;
    bool round = true;  ///< a circle inside `box`; otherwise a rounded rectangle
    int absent = 0;     ///< ranks within a group that are not in the run, and so not in the stack

    bool holds(int other) const { return other >= rank && other < rank + count; }
    /// Where a line from the centre to `target` is `gap` pixels outside the node.
    QPointF edgeTowards(QPointF target, double gap = 0) const;
};

/// The line of a link: straight, or a parabola if it has a `bow`.
struct DiagramLink {
    LinkId link;
    QPointF from = {}, to = {};
    QPointF bow = {};     ///< the offset of its middle from the straight line
    bool twoWay = false;  ///< it also stands for the opposite direction

    /// From the edge of one node to the edge of another.
    static DiagramLink between(LinkId link, const DiagramNode& from, const DiagramNode& to,
                               bool twoWay = false, QPointF bow = {});
    bool carries(LinkId id) const { return id == link || (twoWay && id == LinkId{link.to, link.from}); }
    QPointF at(double progress) const;  ///< 0 at `from`, 1 at `to`
    QPolygonF polyline(double begin = 0, double end = 1) const;
};

/// A stage boundary that the user can move. It snaps to its stops, and the keyboard steps through them.
struct DiagramHandle {
    struct Stop {
        int firstLayer = 0;  ///< of the part after the boundary, as in StagesSpec::cutAt
        QRectF box = {};     ///< where the handle is drawn while it is dragged there
    };
    int boundary = 0;  ///< its index in StagesSpec::cutAt
    int firstLayer = 0;
    QRectF box = {};
    QString name = {};             ///< "Boundary between stages 0 and 1"
    std::vector<Stop> stops = {};  ///< by ascending layer, including the current one
};

/// Everything in a diagram that can be selected, in the widget's coordinates. TopologyView uses it for hit
/// testing, keyboard navigation, selection marks and message dots. Lookups are linear, so a diagram groups
/// its ranks instead of listing thousands of nodes.
struct DiagramLayout {
    std::vector<DiagramNode> nodes;
    std::vector<DiagramLink> links;
    std::vector<DiagramHandle> handles;

    // Each of these returns null if there is no match.
    const DiagramNode* nodeOf(int rank) const;
    const DiagramNode* nodeAt(QPointF point) const;
    const DiagramLink* linkOf(LinkId link) const;
    const DiagramLink* linkAt(QPointF point, double reach) const;
    const DiagramHandle* handleAt(QPointF point) const;
    /// The first rank of the nearest node in `direction` (a unit vector), or `rank` if there is none.
    int neighbourTowards(int rank, QPointF direction) const;
};

double distanceBetween(QPointF a, QPointF b);
double distanceToSegment(QPointF point, QPointF from, QPointF to);
/// The point at `progress` (0 to 1) of the length of `path`, which must not be empty.
QPointF pointAlong(const QPolygonF& path, double progress);
/// The part of `path` up to that point.
QPolygonF startOf(const QPolygonF& path, double progress);
QRectF boxAround(QPointF centre, double width, double height);

}  // namespace rondo::ui
