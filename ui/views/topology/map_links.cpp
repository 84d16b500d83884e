// MapDiagram: its uplinks, and the connections on them.
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/map_diagram.h"

namespace rondo::ui {

namespace {

QStringList rateWordings(const QString& rate, std::optional<double> utilisation) {
    const QString narrow = QString(rate).replace(u' ', u'\n').replace(QChar::Nbsp, u'\n');
    if (!utilisation) return {rate, narrow};
    const QString percent = shortPercentText(*utilisation);
    return {tr("%1 · %2 used").arg(rate, percent),
            tr("%1 · %2").arg(rate, percent),
            tr("%1\n%2").arg(rate, percent),
            tr("%1\n%2").arg(narrow, percent),
            rate,
            narrow,
            percent};
}

QString connectionsText(const MapLanes::Port& port) {
    if (port.out != port.in)
        return tr("connections: %1 out, %2 in").arg(countText(port.out), countText(port.in));
    return countedText(port.out, tr("1 connection each way"), tr("%1 connections each way"));
}

/// A small arrowhead in the middle of `line`, or else at its end.
void paintLaneArrow(QPainter& painter, const QLineF& line, double along, double size, const QColor& colour) {
    if (line.length() < 0.5) return;
    const QPointF way = (line.p2() - line.p1()) / line.length() * size,
                  aside(-0.42 * way.y(), 0.42 * way.x());
    const QPointF tip = line.pointAt(along) + (along < 1 ? way / 2 : QPointF());
    painter.setPen(Qt::NoPen);
    painter.setBrush(colour);
    painter.drawPolygon(QPolygonF{tip, tip - way + aside, tip - way - aside});
}

}  // namespace

void MapDiagram::paintPairs(QPainter& painter, std::optional<int> ofSeat) const {
    const Theme& theme = scene_.theme;
    const QColor colour = ofSeat ? theme.accent : mixed(theme.communication, theme.raised, 0.35);
    constexpr int kMaxArrows = 64;
    int painted = 0;
    for (const LinkId pair : pairs_) {
        if (ofSeat && pair.from != ofSeat && pair.to != ofSeat) continue;
        const bool isInSite = portOf(pair.from) == portOf(pair.to);
        const bool twoWay = isInSite && std::ranges::binary_search(pairs_, LinkId{pair.to, pair.from});
        if ((twoWay && pair.from > pair.to) || (!isInSite && !ofSeat)) continue;
        if (++painted > kMaxArrows) return;
        if (isInSite)
            paintArrow(painter, arcOf(pair, twoWay), {colour, ofSeat ? 1.4 : 1.0});
        else
            paintLane(painter, lanes_.laneOf(connectionOf(pair)), colour, true);
    }
}

void MapDiagram::paintLane(QPainter& painter, const MapLanes::Lane& lane, const QColor& colour,
                           bool isWhole) const {
    const double width = scene_.theme.lineWidth, head = 0.42 * scene_.unit();
    const QPen pen(colour, width, Qt::SolidLine, Qt::FlatCap, Qt::RoundJoin);
    const bool isInOneRow = map_.boxes.front().way.size() == 2;
    painter.setPen(pen);
    if (isInOneRow || isWhole) painter.drawPolyline(lane.inSwitch);
    for (const MapLanes::Leg* leg : {&lane.from, &lane.to}) {
        if (lanes_.ports().at(leg->port).isBand() && !isWhole) continue;
        const bool arrives = leg == &lane.to;
        painter.setPen(pen);
        painter.drawPolyline(isInOneRow || isWhole ? leg->points
                                                   : QPolygonF{leg->onPort.p1(), leg->onPort.p2()});
        const QLineF onPort = arrives ? QLineF(leg->onPort.p2(), leg->onPort.p1()) : leg->onPort;
        // The arrowheads of the two directions are at different heights, and the server's label is in the
        // middle.
        paintLaneArrow(painter, onPort, leg->port == MapLanes::kServerPort ? 0.93 : 0.68, head, colour);
        if (arrives && leg->points.front() != leg->onPort.p1())
            paintLaneArrow(painter, {leg->points[1], leg->points[0]}, 1, head, colour);
    }
}

/// The ground of a port's lanes, or the band that replaces them.
void MapDiagram::paintPort(QPainter& painter, LabelPlacer& labels, const MapLanes::Port& port,
                           const ArrowStyle& style) const {
    const Theme& theme = scene_.theme;
    if (port.connections() == 0)
        return paintArrow(painter, {{}, port.middle.p1(), port.middle.p2()},
                          {theme.line, style.width, false});
    const bool isLevel = port.middle.dy() == 0;
    const double half = port.width / 2 + (port.isBand() ? 0 : 2);
    const QPointF aside = isLevel ? QPointF(0, half) : QPointF(half, 0);
    const QColor colour = style.halo ? theme.fault : theme.communication;
    painter.setPen(Qt::NoPen);
    painter.setBrush(port.isBand() ? colour : mixed(theme.panel, style.colour, 0.16));
    painter.drawPolygon(QPolygonF{port.middle.p1() - aside, port.middle.p2() - aside,
                                  port.middle.p2() + aside, port.middle.p1() + aside});
    if (!port.isBand() || isLevel) return;
    QFont font = captionFont(theme);
    font.setWeight(QFont::DemiBold);
    painter.setFont(font);
    painter.setPen(Qt::NoPen);
    const double line = QFontMetricsF(font).height();
    const QStringList numbers =
        std::abs(port.middle.dy()) >= 2 * line && port.connections() < 200
            ? QStringList{tr("↑%1").arg(countText(port.out)), tr("↓%1").arg(countText(port.in))}
            : QStringList{countText(port.connections())};
    QPointF centre = port.middle.center() - QPointF(0, line * static_cast<double>(numbers.size() - 1) / 2);
    for (const QString& number : numbers) {
        const QRectF plate = boxAround(centre, std::max(port.width, cachedTextWidth(number, font) + 4), line);
        paintRoundedBox(painter, plate, 3, colour);
        painter.setPen(Theme::inkOn(colour));
        paintFittingText(painter, plate, {number});
        labels.reserve(plate);
        centre.ry() += line;
    }
}

void MapDiagram::paintLinks(QPainter& painter, LabelPlacer& labels) const {
    const Theme& theme = scene_.theme;
    std::map<int, ArrowStyle> styles;
    for (const MapLayout::Box& box : map_.boxes)
        styles[box.site] =
            arrowStyleFor(theme, model().uplinkUtilisation(siteOf(box)), isLimiting(siteOf(box)));
    if (!map_.serverBox.isEmpty())
        styles[MapLanes::kServerPort] =
            arrowStyleFor(theme, serverUtilisation(), scene_.bottleneck.kind == BottleneckKind::Server);
    for (const auto& [index, port] : lanes_.ports()) {
        paintPort(painter, labels, port, styles.at(index));
        if (port.middle.dx() == 0)
            labels.reserve(boxAround(port.middle.center(), port.width + 4, port.middle.length() - 4));
    }
    const bool showsLanes = !lanes_.lanes().empty() && map_.boxes.front().way.size() == 2;
    if (showsLanes)
        paintRoundedBox(painter, map_.switchBox, map_.switchBox.height() / 4, theme.panel, theme.line, 1.5);
    else
        paintSwitch(painter, map_.switchBox, theme);
    for (const auto& [link, lane] : lanes_.lanes()) {
        // Both directions of a full uplink may limit the step, but one colour for each tells them apart.
        const bool limits = styles.at(lane.from.port).halo || styles.at(lane.to.port).halo;
        const bool goesRight = lane.inSwitch.front().x() < lane.inSwitch.back().x();
        const QColor colour = limits ? theme.fault : theme.communication;
        paintLane(painter, lane, goesRight ? colour : mixed(colour, theme.panel, 0.4), false);
    }
    labels.reserve(map_.switchBox);
    if (!map_.serverBox.isEmpty()) paintServerOnSwitch(painter, labels);
    for (const MapLayout::Box& box : map_.boxes) paintUplinkLabel(painter, labels, box);
    if (showsLanes) labels.paint(painter, theme, {{tr("Switch")}, map_.switchBox, {LabelSide::Right}});
}

void MapDiagram::paintUplinkLabel(QPainter& painter, LabelPlacer& labels, const MapLayout::Box& box) const {
    const Theme& theme = scene_.theme;
    const RunSpec& spec = scene_.spec();
    const MapSite& site = siteOf(box);
    const MapLanes::Port& port = lanes_.ports().at(box.site);
    QStringList wordings;
    if (site.uplink) {
        const QString rate =
            site.download ? tr("↑%1 ↓%2").arg(bandwidthText(*site.uplink), bandwidthText(*site.download))
                          : bandwidthText(*site.uplink);
        const bool isShared = spec.cluster.link.sharing == LinkSharing::Fair || spec.runOn == RunOn::Lab;
        wordings = rateWordings(isShared ? rate : tr("%1 each").arg(rate), model().uplinkUtilisation(site));
        if (port.connections() > 0) wordings.prepend(wordings.first() + u'\n' + connectionsText(port));
    } else if (site.index == kNone && !site.seats.empty() && hasKnownBandwidth(spec)) {
        wordings << tr("%1 each").arg(gigabitsText(spec.cluster.link.gbitPerS));
    }
    const LabelTone tone = isLimiting(site) ? LabelTone::Alert : LabelTone::Pill;
    // The label stands beside its lanes near the box, if possible on the side that faces away from the
    // switch.
    const double outwards = box.box.center().x() < map_.switchBox.center().x() ? -1 : 1;
    for (const QString& text : wordings) {
        const QSizeF size = LabelPlacer::sizeOf(theme, text, tone);
        if (size.height() > box.label.height() + 4) continue;
        const double rise = -port.middle.dy();
        const double along =
            std::min(0.5, (size.height() / 2 + std::clamp(0.25 * rise - 6, 1.0, 14.0)) / rise);
        const double distance =
            (port.width + size.width()) / 2 + 4 + std::abs(port.middle.dx()) * size.height() / rise / 2;
        for (const double side : {outwards, -outwards}) {
            const QPointF centre = port.middle.pointAt(along) + QPointF(side * distance, 0);
            const double reach = size.width() / 2 - 0.3 * scene_.unit();
            if (centre.x() - reach < box.label.left() || centre.x() + reach > box.label.right()) continue;
            const auto painted =
                labels.paint(painter, theme, {{text}, boxAround(centre, 0, 0), {LabelSide::Centre}, tone});
            if (!painted) continue;
            labels_[site.index] = *painted;
            return;
        }
    }
}

std::optional<double> MapDiagram::serverUtilisation() const {
    const MeasuredMachine* host = scene_.machineOf(model().server());
    if (!model().knowsLoad() || (host && host->mbitPerS() && host->atLeast)) return std::nullopt;
    return scene_.load.utilisation({.index = model().server()});
}

void MapDiagram::paintServerOnSwitch(QPainter& painter, LabelPlacer& labels) const {
    const Theme& theme = scene_.theme;
    const RunSpec& spec = scene_.spec();
    const int server = model().server();
    const bool limits = scene_.bottleneck.kind == BottleneckKind::Server;
    const MapLanes::Port& port = lanes_.ports().at(MapLanes::kServerPort);
    QStringList wordings;
    if (const MeasuredMachine* host = scene_.machineOf(server); host && host->mbitPerS())
        wordings = rateWordings(QString::fromStdString(host->bandwidthText()), serverUtilisation());
    else if (hasModelledLinks(spec) && !spec.cluster.times.messageMs)
        wordings = rateWordings(
            bandwidthText(ClusterLinks::of(spec).nic(static_cast<int>(spec.workers)).bytesPerSecond),
            serverUtilisation());
    paintServer(painter, map_.serverBox, theme, limits);
    labels.paint(painter, theme,
                 {{model().name(server)}, map_.serverBox, {LabelSide::Left}, LabelTone::Plain});
    const QRectF link = boxAround(port.middle.center(), port.middle.length(), port.width);
    if (port.isBand()) {
        painter.setFont(captionFont(theme));
        painter.setPen(Theme::inkOn(limits ? theme.fault : theme.communication));
        const QString number = countText(port.connections());
        paintFittingText(painter, link.adjusted(4, 0, -4, 0), {tr("%1 connections").arg(number), number});
    }
    labels.paint(
        painter, theme,
        {wordings, link,
         port.isBand() ? std::vector{LabelSide::Below} : std::vector{LabelSide::Below, LabelSide::Centre},
         limits ? LabelTone::Alert : LabelTone::Pill, link.width()});
}

}  // namespace rondo::ui
