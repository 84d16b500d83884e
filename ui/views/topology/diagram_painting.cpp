#include "ui/views/topology/diagram_painting.h"

#include <QPixmapCache>
#include <QPolygonF>
#include <QWidget>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QRectF grownBy(const QRectF& box, double margin) {
    return box.adjusted(-margin, -margin, margin, margin);
}

void paintArrowhead(QPainter& painter, QPointF base, QPointF tip, const ArrowStyle& style) {
    // The head of a short, thick arrow must still be wider than its line.
    const double spread = std::max(0.42, 0.85 * style.width / distanceBetween(base, tip));
    const QPointF aside = QPointF(base.y() - tip.y(), tip.x() - base.x()) * spread;
    painter.setPen(Qt::NoPen);
    painter.setBrush(style.colour);
    painter.drawPolygon(QPolygonF{tip, base + aside, base - aside});
}

void paintCross(QPainter& painter, const QRectF& box, const QColor& colour, double width) {
    painter.setPen(QPen(colour, width, Qt::SolidLine, Qt::RoundCap));
    painter.drawLine(box.topLeft(), box.bottomRight());
    painter.drawLine(box.topRight(), box.bottomLeft());
}

void paintNodeShape(QPainter& painter, const DiagramNode& node, double margin) {
    if (node.round)
        painter.drawEllipse(grownBy(node.box, margin));
    else
        painter.drawRoundedRect(grownBy(node.box, margin), kControlRadius + margin, kControlRadius + margin);
}

/// The whole ring for the present activity, or else the rank's time split.
TimeSplit ringSharesOf(const DiagramScene& scene, const DiagramNode& node) {
    if (scene.isBlocked(node.rank)) return {.waiting = 1};
    if (!scene.showsMoment() || node.count > 1) return scene.sharesOf(node.rank, node.count);
    const Activity activity = scene.activityOf(node.rank);
    const auto fraction = [activity](Activity one) { return activity == one ? 1.0 : 0.0; };
    return {fraction(Activity::Computing), fraction(Activity::Transferring), fraction(Activity::Waiting)};
}

void paintTimeRing(QPainter& painter, const QRectF& box, const TimeSplit& shares, const DiagramScene& scene) {
    const Theme& theme = scene.theme;
    const double width = std::clamp(box.width() * 0.115, 2.0, scene.onStage ? 16.0 : 8.0);
    const QRectF circle = grownBy(box, -width / 2);
    const auto paintArc = [&](double begin, double fraction, const QPen& pen) {
        constexpr double kTurn = 360 * 16;  // Qt counts sixteenths of a degree, anticlockwise
        if (fraction <= 0) return;
        painter.setPen(pen);
        painter.drawArc(circle, static_cast<int>(std::lround(kTurn * (0.25 - begin))),
                        static_cast<int>(std::lround(-kTurn * fraction)));
    };
    const auto penOf = [width](const QColor& colour) {
        return QPen(colour, width, Qt::SolidLine, Qt::FlatCap);
    };
    QPen hatch = penOf(theme.waitHatch);
    hatch.setDashPattern({1.3 / width, 2.7 / width});
    painter.setBrush(Qt::NoBrush);
    paintArc(1 - shares.waiting, shares.waiting, penOf(theme.wait));
    paintArc(1 - shares.waiting, shares.waiting, hatch);
    paintArc(0, shares.compute, penOf(activityColour(theme, Activity::Computing)));
    paintArc(shares.compute, shares.transfer, penOf(activityColour(theme, Activity::Transferring)));
}

/// A worker without its number and marks.
void paintDisc(QPainter& painter, const DiagramScene& scene, const DiagramNode& node, const TimeSplit& shares,
               const QColor& fill) {
    const Theme& theme = scene.theme;
    const bool present = scene.isPresent(node.rank);
    const QColor ground = fill.isValid() && present ? fill : theme.panel;
    painter.setBrush(ground);
    painter.setPen(QPen(theme.line, 1.2));
    for (int copy = node.count > 1 ? 2 : 0; copy > 0; --copy)
        painter.drawEllipse(
            node.box.translated(QPointF(1, -1) * (copy * kStackDepth / 2 * node.box.width())));

    const bool hasRing = shares != TimeSplit{};
    if (hasRing || ground != theme.panel)
        painter.setPen(Qt::NoPen);
    else
        painter.setPen(QPen(theme.line, 2, present ? Qt::SolidLine : Qt::DashLine));
    painter.drawEllipse(node.box);
    if (scene.onStage && present && !hasRing && !fill.isValid()) {
        painter.setPen(QPen(theme.mutedText, theme.lineWidth));
        painter.setBrush(theme.raised);
        painter.drawEllipse(node.box);
    }
    if (hasRing) paintTimeRing(painter, node.box, shares, scene);
}

/// Antialiased rings are the slowest part of a frame, and they rarely change while the playhead moves.
void paintCachedDisc(QPainter& painter, const DiagramScene& scene, const DiagramNode& node,
                     const TimeSplit& shares) {
    const double ratio = painter.device()->devicePixelRatioF();
    const QRect area = grownBy(node.box, 2 + kStackDepth * node.box.width()).toAlignedRect();
    QString key = QStringLiteral("disc ") + scene.theme.name + (node.count > 1 ? u'+' : u'1');
    for (const double part : {ratio, node.box.x() - area.x(), node.box.y() - area.y(), node.box.width(),
                              node.box.height(), shares.compute, shares.transfer})
        key += u' ' + QString::number(qRound(200 * part));
    QPixmap disc;
    if (!QPixmapCache::find(key, &disc)) {
        disc = QPixmap(area.size() * ratio);
        disc.setDevicePixelRatio(ratio);
        disc.fill(Qt::transparent);
        QPainter cache(&disc);
        cache.setRenderHint(QPainter::Antialiasing);
        cache.translate(-area.topLeft());
        paintDisc(cache, scene, node, shares, {});
        cache.end();
        QPixmapCache::insert(key, disc);
    }
    painter.drawPixmap(area.topLeft(), disc);
}

/// "Worker" above the number. Returns false if the node is too small for both.
bool paintNamedNumber(QPainter& painter, const DiagramScene& scene, const DiagramNode& node,
                      const QString& number) {
    const QPointF centre = node.box.center();
    const double unit = scene.unit();
    painter.setFont(captionFont(scene.theme));
    const QRectF upper = boxAround(centre - QPointF(0, 0.5 * unit), 0.68 * node.box.width(), 1.2 * unit);
    if (paintFittingText(painter, upper, {tr("Worker")}) == 0) return false;
    painter.setFont(fontOf(scene.theme, TextStyle::Heading));
    painter.drawText(boxAround(centre + QPointF(0, 0.5 * unit), node.box.width(), 2 * unit), Qt::AlignCenter,
                     number);
    return true;
}

void paintNodeNumber(QPainter& painter, const DiagramScene& scene, const DiagramNode& node,
                     const QColor& ink) {
    const QString text =
        node.count > 1 ? tr("×%1").arg(node.count - node.absent) : rankNumber(node.rank, scene.names());
    const QRectF inside = node.box.adjusted(0.1 * node.box.width(), 0, -0.1 * node.box.width(), 0);
    painter.setPen(ink);
    if (scene.onStage && node.count == 1 && paintNamedNumber(painter, scene, node, text)) return;
    const bool large = scene.onStage && node.box.width() >= 2.6 * scene.unit();
    for (const TextStyle style : {large ? TextStyle::Heading : TextStyle::Title, TextStyle::Section}) {
        painter.setFont(fontOf(scene.theme, style));
        if (paintFittingText(painter, inside, {text}) > 0) return;
    }
}

/// The cross is a badge, so that a lesson can still refer to the worker's number.
void paintKilledWorker(QPainter& painter, const DiagramScene& scene, const DiagramNode& node) {
    const Theme& theme = scene.theme;
    painter.setPen(QPen(theme.fault, theme.lineWidth, Qt::DashLine));
    painter.setBrush(theme.faultSoft);
    painter.drawEllipse(node.box);
    paintNodeNumber(painter, scene, node, theme.faultText);
    const double radius = 0.16 * node.box.width();
    const QPointF badge = node.edgeTowards(node.box.topRight());
    painter.setPen(QPen(theme.panel, 1.5));
    painter.setBrush(theme.fault);
    painter.drawEllipse(badge, radius, radius);
    paintCross(painter, boxAround(badge, 0.8 * radius, 0.8 * radius), theme.panel, radius / 4);
}

}  // namespace

QColor activityColour(const Theme& theme, Activity activity) {
    return activity == Activity::Computing      ? theme.forward
           : activity == Activity::Transferring ? theme.communication
           : activity == Activity::Waiting      ? theme.wait
                                                : theme.line;
}

void paintArrow(QPainter& painter, const DiagramLink& link, const ArrowStyle& style) {
    const double length = distanceBetween(link.from, link.to);
    if (length < 1) return;
    const double head =
        style.head ? std::min({6 + 1.8 * style.width, 16 + 0.5 * style.width, 0.4 * length}) / length : 0;
    const double tail = link.twoWay ? head : 0;
    painter.setBrush(Qt::NoBrush);
    if (style.halo) {
        painter.setPen(QPen(faded(style.colour, 45), style.width + 9, Qt::SolidLine, Qt::RoundCap));
        painter.drawPolyline(link.polyline(tail / 2, 1 - head / 2));
    }
    painter.setPen(QPen(style.colour, style.width, style.dashed ? Qt::DashLine : Qt::SolidLine, Qt::FlatCap));
    if (style.cut) {
        const double gap = std::min(0.25, 12 / length);
        painter.drawPolyline(link.polyline(0.9 * tail, 0.5 - gap));
        painter.drawPolyline(link.polyline(0.5 + gap, 1 - 0.9 * head));
        paintCross(painter, boxAround(link.at(0.5), 9, 9), style.colour, 2.5);
    } else {
        painter.drawPolyline(link.polyline(0.9 * tail, 1 - 0.9 * head));
    }
    if (head > 0) paintArrowhead(painter, link.at(1 - head), link.to, style);
    if (tail > 0) paintArrowhead(painter, link.at(tail), link.from, style);
}

ArrowStyle arrowStyleFor(const Theme& theme, std::optional<double> utilisation, bool alert) {
    const double busy = utilisation.value_or(0);
    if (alert) return {.colour = theme.fault, .width = theme.lineWidth + 1 + 1.5 * busy, .halo = true};
    return {.colour = mixed(theme.line, theme.communication, std::min(1.0, 2 * busy)),
            .width = theme.lineWidth + 2.5 * busy};
}

std::optional<double> utilisationOf(const DiagramScene& scene, const DiagramLink& link) {
    return scene.load.utilisation(scene.events().capacities().behind(link.link));
}

double trafficFractionOf(const DiagramScene& scene, const DiagramLink& link) {
    const LinkCapacities& capacities = scene.events().capacities();
    const auto [from, to] = link.link;
    const bool sharesUplink =
        !capacities.takesTurns() && capacities.behind(link.link).kind == NetworkLink::Kind::Uplink;
    if (from == to || sharesUplink) return utilisationOf(scene, link).value_or(0);
    if (!capacities.known()) return 0;
    const double rate =
        link.twoWay ? scene.load.busierBytesPerSecond(link.link) : scene.load.bytesPerSecond(link.link);
    return std::min(1.0, rate / capacities.links().between(from, to).bytesPerSecond);
}

ArrowStyle arrowStyleOf(const DiagramScene& scene, const DiagramLink& link) {
    const FaultHappened* fault = scene.faultOf(link.link);
    const bool limits = scene.standsOut(link.link);
    const bool slow = scene.hasSlowNic(link.link.from) || scene.hasSlowNic(link.link.to);
    ArrowStyle style = arrowStyleFor(scene.theme, trafficFractionOf(scene, link), limits || slow || fault);
    // The bandwidth of real links is unknown, so they only show that they are in use.
    if (!style.halo && !scene.knowsBandwidth() && scene.load.bytesPerSecond(link.link) > 0)
        style = arrowStyleFor(scene.theme, 0.25);
    if (!fault && (scene.isBlocked(link.link.from) || scene.isBlocked(link.link.to)))
        style = arrowStyleFor(scene.theme, std::nullopt);
    style.cut = fault && fault->kind == FaultKind::CutLink;
    style.dashed = fault && !style.cut;
    style.halo = limits && !style.cut;
    return style;
}

ArrowStyle arrowStyleIn(const DiagramLayout& layout, const DiagramScene& scene, const DiagramLink& link) {
    ArrowStyle style = arrowStyleOf(scene, link);
    if (scene.traffic.empty() || scene.widestLinkBytes <= 0) return style;
    const bool hasTrunk = layout.linkOf({link.link.to, link.link.to}) != nullptr;
    const double widest = (hasTrunk ? 1.1 : 0.24) * scene.unit();
    style.width = std::max(1.5, widest * scene.traffic.over(link, layout) / scene.widestLinkBytes);
    if (style.colour != scene.theme.fault) style.colour = scene.theme.communication;
    return style;
}

void paintLinks(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                const DiagramLayout& layout) {
    for (const DiagramLink& link : layout.links) {
        paintArrow(painter, link, arrowStyleIn(layout, scene, link));
        labels.reserve(link);
    }
}

void paintWorker(QPainter& painter, const DiagramScene& scene, const DiagramNode& node, const QColor& fill) {
    const Theme& theme = scene.theme;
    if (scene.onStage && isKilled(scene, node)) return paintKilledWorker(painter, scene, node);
    const bool present = scene.isPresent(node.rank);
    const TimeSplit shares = present && !fill.isValid() ? ringSharesOf(scene, node) : TimeSplit{};
    const auto* widget = dynamic_cast<const QWidget*>(painter.device());
    if (shares != TimeSplit{} && !scene.onStage && widget && takesPixels(painter, *widget))
        paintCachedDisc(painter, scene, node, shares);
    else
        paintDisc(painter, scene, node, shares, fill);
    // A bold digit on a middle tone reads better in white, although black has slightly more contrast.
    paintNodeNumber(painter, scene, node,
                    !present         ? theme.mutedText
                    : fill.isValid() ? Theme::inkOn(fill.darker(130))
                                     : theme.text);
    paintNodeMarks(painter, scene, node);
}

void paintMachine(QPainter& painter, const DiagramScene& scene, const DiagramNode& node,
                  const TimeSplit& shares) {
    const auto* widget = dynamic_cast<const QWidget*>(painter.device());
    if (shares != TimeSplit{} && widget && takesPixels(painter, *widget))
        paintCachedDisc(painter, scene, node, shares);
    else
        paintDisc(painter, scene, node, shares, {});
    painter.setPen(scene.theme.text);
    painter.setFont(fontOf(scene.theme, TextStyle::Section));
    const bool isSimulated = scene.spec().runOn == RunOn::Virtual;
    paintFittingText(painter, node.box,
                     {isSimulated ? QString::number(node.rank) : rankNumber(node.rank, scene.names())});
}

void paintAbsentMachine(QPainter& painter, const DiagramScene& scene, const QRectF& box) {
    painter.setPen(QPen(scene.theme.mutedText, 1.2, Qt::DashLine));
    painter.setBrush(scene.theme.panel);
    painter.drawEllipse(box);
    paintCross(painter, grownBy(box, -0.36 * box.width()), scene.theme.mutedText, 1.5);
}

void outlineNode(QPainter& painter, const DiagramNode& node, const Theme& theme) {
    const QRectF box = grownBy(node.box, 3);
    painter.setPen(QPen(theme.accent, 2.5));
    painter.setBrush(Qt::NoBrush);
    if (node.round)
        painter.drawEllipse(box);
    else
        painter.drawRoundedRect(box, kControlRadius, kControlRadius);
}

bool isKilled(const DiagramScene& scene, const DiagramNode& node) {
    const FaultHappened* fault = node.count == 1 ? scene.faultOf(node.rank) : nullptr;
    return fault && fault->kind == FaultKind::Kill;
}

void paintNodeMarks(QPainter& painter, const DiagramScene& scene, const DiagramNode& node) {
    const Theme& theme = scene.theme;
    const FaultHappened* fault = node.count == 1 ? scene.faultOf(node.rank) : nullptr;
    const bool slow = node.count == 1 && scene.speedOf(node.rank) < 1;
    painter.setBrush(Qt::NoBrush);
    if (scene.isBottleneck(node.rank)) {
        painter.setPen(QPen(faded(theme.fault, 55), 6));
        paintNodeShape(painter, node, 4);
    }
    if (isKilled(scene, node) && !(scene.onStage && node.round)) {
        painter.setPen(Qt::NoPen);
        painter.setBrush(faded(theme.panel, 190));
        paintNodeShape(painter, node, 1);
        const double side = 0.5 * std::min(node.box.width(), node.box.height());
        paintCross(painter, boxAround(node.box.center(), side, side), theme.fault, 2.5);
        painter.setBrush(Qt::NoBrush);
    }
    if (fault || slow || (scene.isBottleneck(node.rank) && scene.bottleneck.rank)) {
        painter.setPen(
            QPen(theme.fault, 2, fault && fault->kind != FaultKind::Slow ? Qt::DashLine : Qt::SolidLine));
        paintNodeShape(painter, node, 2);
    }
    if (node.count == 1 && scene.isByzantine(node.rank))
        paintAlertBadge(painter, node.edgeTowards(node.box.topRight()),
                        std::clamp(0.2 * node.box.width(), 4.0, 0.55 * scene.unit()), theme);
}

void paintServer(QPainter& painter, const QRectF& box, const Theme& theme, bool alert) {
    const double pitch = box.height() / 2.85, height = 0.85 * pitch;
    painter.setPen(Qt::NoPen);
    if (alert) {
        painter.setBrush(faded(theme.fault, 55));
        painter.drawRoundedRect(grownBy(box, 5), kControlRadius, kControlRadius);
    }
    for (int i = 0; i < 3; ++i) {
        const QRectF unit(box.left(), box.top() + i * pitch, box.width(), height);
        painter.setBrush(theme.isDark ? theme.mutedText : theme.text);
        painter.drawRoundedRect(unit, height / 4, height / 4);
        painter.setBrush(alert ? theme.fault : theme.panel);
        painter.drawEllipse(QPointF(unit.right() - 0.7 * height, unit.center().y()), height / 5, height / 5);
    }
}

void paintSwitch(QPainter& painter, const QRectF& box, const Theme& theme) {
    painter.setPen(QPen(theme.line, 1.5));
    painter.setBrush(theme.panel);
    painter.drawRoundedRect(box, box.height() / 3, box.height() / 3);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme.line);
    const double port = box.height() / 4;
    for (const double offset : {-3.0, -1.0, 1.0, 3.0})
        painter.drawRect(boxAround(box.center() + QPointF(offset * port, 0), port, port));
}

void paintAlertBadge(QPainter& painter, QPointF centre, double radius, const Theme& theme) {
    painter.setPen(QPen(theme.panel, 1.2));
    painter.setBrush(theme.fault);
    painter.drawEllipse(centre, radius, radius);
    painter.setPen(QPen(theme.panel, radius * 0.28, Qt::SolidLine, Qt::RoundCap));
    painter.drawLine(centre - QPointF(0, 0.48 * radius), centre + QPointF(0, 0.05 * radius));
    painter.drawPoint(centre + QPointF(0, 0.48 * radius));
}

void paintMessageDot(QPainter& painter, QPointF centre, const QColor& colour, const Theme& theme) {
    const double side = 0.85 * theme.fontPixels;
    painter.setPen(QPen(theme.panel, 1.5));
    painter.setBrush(colour);
    painter.drawRoundedRect(boxAround(centre, side, side), side / 4, side / 4);
}

}  // namespace rondo::ui
