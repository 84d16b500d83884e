// MapDiagram: its two layers.
#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "engine/algorithms/updates/client_choice.h"
#include "ui/kit/number_text.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/federated_round.h"
#include "ui/views/topology/map_diagram.h"

namespace rondo::ui {

namespace {

using SeatStyle = SeatShape::Style;

/// Names of machines differ at both ends, so the middle gives way.
void paintElidedName(QPainter& painter, const QRectF& row, const QString& name, Qt::Alignment alignment) {
    if (row.width() <= 0 || paintFittingText(painter, row, {name}, alignment) > 0) return;
    paintFittingText(painter, row,
                     {QFontMetricsF(painter.font()).elidedText(name, Qt::ElideMiddle, row.width() - 2)},
                     alignment);
}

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

}  // namespace

void MapDiagram::paintStatic(QPainter& painter, LabelPlacer&) const {
    const Theme& theme = scene_.theme;
    for (const MapLayout::Box& box : map_.boxes) {
        painter.setPen(QPen(theme.line, theme.lineWidth));
        painter.drawPolyline(QPolygonF(box.way.mid(1)));
        paintRoundedBox(painter, box.box, std::min<double>(kControlRadius, box.box.height() / 4),
                        theme.raised, theme.border);
        paintHeader(painter, box);
    }
    if (showsAllPairs()) paintPairs(painter, {});
    for (const auto& [seat, place] : map_.seats) {
        if (place.isApart || map_.shape.style != SeatStyle::Dot) {
            paintName(painter, seat, place);
            continue;
        }
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme.mutedText);
        painter.drawEllipse(place.disc);
    }
}

void MapDiagram::paintHeader(QPainter& painter, const MapLayout::Box& box) const {
    const Theme& theme = scene_.theme;
    const MapSite& site = siteOf(box);
    QRectF row = box.header;
    if (row.height() > box.box.height()) return;
    if (site.aggregates) {
        paintServer(painter, aggregatorBox(box), theme);
        row.setRight(aggregatorBox(box).left() - 4);
    }
    QFont font = captionFont(theme);
    font.setWeight(QFont::DemiBold);
    painter.setFont(font);
    painter.setPen(site.index == kNone ? theme.mutedText : theme.text);
    const double used = cachedTextWidth(site.name, font);
    if (site.index != kNone ||
        paintFittingText(painter, row, {site.name, tr("Switch")}, Qt::AlignLeft | Qt::AlignVCenter) == 0)
        paintElidedName(painter, row, site.name, Qt::AlignLeft | Qt::AlignVCenter);

    const auto machines =
        std::ranges::count_if(site.seats, [this](int seat) { return !model().isServer(seat); });
    const QString count = countedText(machines, tr("1 machine"), tr("%1 machines"));
    const bool hasRoomForCount = box.grid.height() + 6 >= row.height();
    QStringList details;
    if (site.medium)
        details << tr("shared Wi-Fi, %1").arg(bandwidthText(*site.medium))
                << tr("Wi-Fi, %1").arg(bandwidthText(*site.medium)) << tr("Wi-Fi");
    else if (site.aggregates)
        details << tr("aggregator");
    else if (map_.shape.style == SeatStyle::Count ? !hasRoomForCount : machines > 6)
        details << count << countText(machines);
    painter.setFont(captionFont(theme));
    painter.setPen(theme.mutedText);
    paintFittingText(painter, row.adjusted(used + 8, 0, 0, 0), details, Qt::AlignRight | Qt::AlignVCenter);
    if (map_.shape.style == SeatStyle::Count && hasRoomForCount)
        paintFittingText(painter, box.grid.adjusted(0, -2, 0, 4), {count, tr("×%1").arg(machines)});
    else if (site.seats.empty() && scene_.editable)
        paintFittingText(painter, box.grid, {tr("Drag machines here"), tr("Drag\nmachines\nhere")});
}

void MapDiagram::paintPairs(QPainter& painter, std::optional<int> ofSeat) const {
    const Theme& theme = scene_.theme;
    const QColor colour = ofSeat ? theme.accent : mixed(theme.communication, theme.raised, 0.35);
    constexpr int kMaxArrows = 64;
    int painted = 0;
    for (const LinkId pair : pairs_) {
        const bool twoWay = std::ranges::binary_search(pairs_, LinkId{pair.to, pair.from});
        if ((ofSeat && pair.from != ofSeat && pair.to != ofSeat) || (twoWay && pair.from > pair.to)) continue;
        if (++painted > kMaxArrows) return;
        const DiagramNode from = nodeOf(pair.from), to = nodeOf(pair.to);
        const QPointF way = to.box.center() - from.box.center();
        const double length = distanceBetween(way, {});
        if (length < 1) continue;
        // Arrows within a row arch over the seats between their ends, and others pass beside the names.
        QPointF side = QPointF(way.y(), -way.x()) / length;
        if (side.y() > 0) side = -side;
        const bool isLevel = std::abs(way.y()) < 1,
                   isNeighbour = isLevel && length < 1.05 * map_.area.width() / 8;
        double bow = std::min(0.6 * map_.shape.disc + 0.04 * length, 2.4 * scene_.unit());
        if (!isLevel) bow = from.round && to.round ? std::min(0.9 * map_.shape.disc, 0.5 * length) : 0;
        if (isNeighbour) bow *= 0.6;
        paintArrow(painter, DiagramLink::between(pair, from, to, twoWay, bow * side),
                   {colour, ofSeat ? 1.4 : 1.0});
    }
}

void MapDiagram::paintUplinks(QPainter& painter, LabelPlacer& labels) const {
    const Theme& theme = scene_.theme;
    const RunSpec& spec = scene_.spec();
    for (const MapLayout::Box& box : map_.boxes) {
        const MapSite& site = siteOf(box);
        ArrowStyle style = arrowStyleFor(theme, model().uplinkUtilisation(site), isLimiting(site));
        style.head = false;
        style.halo = style.halo && map_.boxes.size() <= 12;
        paintArrow(painter, {{}, box.way[0], box.way[1]}, style);
    }
    paintSwitch(painter, map_.switchBox, theme);
    for (const MapLayout::Box& box : map_.boxes) {
        const MapSite& site = siteOf(box);
        QStringList wordings;
        if (site.uplink) {
            const QString rate =
                site.download ? tr("↑%1 ↓%2").arg(bandwidthText(*site.uplink), bandwidthText(*site.download))
                              : bandwidthText(*site.uplink);
            const bool isShared = spec.cluster.link.sharing == LinkSharing::Fair || spec.runOn == RunOn::Lab;
            wordings =
                rateWordings(isShared ? rate : tr("%1 each").arg(rate), model().uplinkUtilisation(site));
        } else if (site.index == kNone && !site.seats.empty() && hasKnownBandwidth(spec)) {
            wordings << tr("%1 each").arg(gigabitsText(spec.cluster.link.gbitPerS));
        }
        const LabelTone tone = isLimiting(site) ? LabelTone::Alert : LabelTone::Pill;
        // The label sits on its line, near the box, where the lines are farthest apart.
        for (const QString& text : wordings) {
            const QSizeF size = LabelPlacer::sizeOf(theme, text, tone);
            if (size.width() > box.label.width() + 2 || size.height() > box.label.height() + 4) continue;
            const double rise = box.way[0].y() - box.way[1].y();
            const double along =
                std::min(0.5, (size.height() / 2 + std::clamp(0.25 * rise - 6, 1.0, 14.0)) / rise);
            QPointF centre = box.way[0] + along * (box.way[1] - box.way[0]);
            const double slack = std::max(0.0, (box.label.width() - size.width()) / 2);
            centre.setX(
                std::clamp(centre.x(), box.label.center().x() - slack, box.label.center().x() + slack));
            const auto painted =
                labels.paint(painter, theme, {{text}, boxAround(centre, 0, 0), {LabelSide::Centre}, tone});
            if (!painted) continue;
            labels_[site.index] = *painted;
            break;
        }
    }
}

void MapDiagram::paintServerOnSwitch(QPainter& painter, LabelPlacer& labels) const {
    const Theme& theme = scene_.theme;
    const RunSpec& spec = scene_.spec();
    const int server = model().server();
    const bool limits = scene_.bottleneck.kind == BottleneckKind::Server;
    const double y = map_.switchBox.center().y();
    const DiagramLink link{{server, server}, {map_.serverBox.right(), y}, {map_.switchBox.left(), y}};
    std::optional<double> busy =
        model().knowsLoad() ? scene_.load.utilisation({.index = server}) : std::nullopt;
    QStringList wordings;
    if (const MeasuredMachine* host = scene_.machineOf(server); host && host->mbitPerS()) {
        if (host->atLeast) busy.reset();
        wordings = rateWordings(QString::fromStdString(host->bandwidthText()), busy);
    } else if (hasModelledLinks(spec) && !spec.cluster.times.messageMs) {
        wordings = rateWordings(
            bandwidthText(ClusterLinks::of(spec).nic(static_cast<int>(spec.workers)).bytesPerSecond), busy);
    }
    ArrowStyle style = arrowStyleFor(theme, busy, limits);
    style.head = false;
    paintArrow(painter, link, style);
    paintServer(painter, map_.serverBox, theme, limits);
    labels.paint(painter, theme,
                 {{model().name(server)}, map_.serverBox, {LabelSide::Left}, LabelTone::Plain});
    labels.paint(painter, theme,
                 {wordings,
                  boxAround(link.at(0.5), 0, 0),
                  {LabelSide::Centre},
                  limits ? LabelTone::Alert : LabelTone::Pill,
                  link.to.x() - link.from.x() - 8});
}

QRectF MapDiagram::textLine(const MapLayout::Seat& place, int line) const {
    if (place.isApart || map_.shape.style == SeatStyle::Chip)
        return {QPointF(place.disc.right() + 4, place.cell.top()), place.cell.bottomRight()};
    const double height = std::ceil(cachedTextSize(QStringLiteral("0"), captionFont(scene_.theme)).height());
    return {place.cell.left() + 1, place.disc.bottom() + 2 + line * height, place.cell.width() - 2, height};
}

void MapDiagram::paintName(QPainter& painter, int seat, const MapLayout::Seat& place) const {
    if (!place.isApart && map_.shape.lines == 0) return;
    const bool isBeside = place.isApart || map_.shape.style == SeatStyle::Chip;
    const Qt::Alignment alignment = isBeside ? Qt::AlignLeft | Qt::AlignVCenter : Qt::AlignCenter;
    const bool isPresent =
        model().hasClients() && model().knowsClients() ? true : scene_.rankAt(seat) != kNone;
    QFont font = captionFont(scene_.theme);
    font.setStrikeOut(!isPresent && (isBeside || map_.shape.lines < 2));
    painter.setFont(font);
    painter.setPen(isPresent ? scene_.theme.text : scene_.theme.mutedText);
    const QString name = model().name(seat);
    if (model().isServer(seat) || model().ownName(seat).isEmpty())
        paintFittingText(painter, textLine(place, 0), {name, name.section(u' ', -1)}, alignment);
    else if (const QRectF row = textLine(place, 0); row.width() < 2.6 * scene_.unit())
        paintFittingText(painter, row, {name}, alignment);  // a few letters would name nothing
    else
        paintElidedName(painter, row, name, alignment);
}

void MapDiagram::paintClients(QPainter& painter, const QRectF& row, int seat, const SeatState& state) const {
    const Theme& theme = scene_.theme;
    const double pitch = 0.5 * scene_.unit();
    const FederatedRound round = FederatedRound::at(scene_.run(), scene_.focus.instant());
    if (state.clients * pitch > row.width() || round.number == kNone) {
        const QString all = countText(state.clients), some = countText(state.clientsInRound);
        paintFittingText(
            painter, row,
            round.number == kNone
                ? QStringList{countedText(state.clients, tr("1 client"), tr("%1 clients"))}
                : QStringList{tr("%1 of %2 clients").arg(some, all), tr("%1 of %2").arg(some, all)});
        return;
    }
    // A filled square for each client that is in the round.
    for (int i = 0; i < state.clients; ++i) {
        const std::int64_t client = seat + i * scene_.spec().workers;
        const bool isInRound = std::ranges::count(round.results, client, &ClientReturned::client) > 0;
        const QPointF centre = row.center() + QPointF((i - (state.clients - 1) / 2.0) * pitch, 0);
        paintRoundedBox(painter, boxAround(centre, 0.65 * pitch, 1.05 * pitch), 1.5,
                        isInRound ? theme.accent : theme.panel, isInRound ? theme.accent : theme.line);
    }
}

void MapDiagram::paintSeat(QPainter& painter, int seat, const MapLayout::Seat& place,
                           const SeatState& state) const {
    const Theme& theme = scene_.theme;
    if (!state.isPresent)
        paintAbsentMachine(painter, scene_, place.disc);
    else if (!model().hasClients() || model().seatsAreClients())
        paintWorker(painter, scene_, {seat, place.disc});
    else
        paintMachine(painter, scene_, {seat, place.disc}, model().sharesOf(seat));
    const bool hasNote = !place.isApart && map_.shape.lines > 1;
    if (state.isAlert || (!hasNote && state.clientsInRound > 0)) {
        painter.setPen(QPen(state.isAlert ? theme.fault : theme.accent, 2));
        painter.setBrush(Qt::NoBrush);
        painter.drawEllipse(place.disc.adjusted(-2, -2, 2, 2));
    }
    if (!hasNote) return;
    painter.setFont(captionFont(theme));
    painter.setPen(state.isAlert ? theme.faultText : theme.mutedText);
    if (!state.note.isEmpty())
        paintFittingText(painter, textLine(place, 1), {state.note, state.note.section(u' ', 0, 0)});
    else if (state.clients > 0)
        paintClients(painter, textLine(place, 1), seat, state);
}

void MapDiagram::paintLive(QPainter& painter, LabelPlacer& labels) const {
    if (!map_.serverBox.isEmpty()) paintServerOnSwitch(painter, labels);
    paintUplinks(painter, labels);
    if (const auto rank = scene_.focus.rank()) paintPairs(painter, model().seatOf(*rank));
    const std::vector<SeatState> states = model().states();
    for (std::size_t i = 0; i < states.size(); ++i) {
        const int seat = model().machines()[i];
        const auto place = map_.seats.find(seat);
        if (place == map_.seats.end()) continue;
        const SeatState& state = states[i];
        if (place->second.isApart || map_.shape.style != SeatStyle::Dot) {
            paintSeat(painter, seat, place->second, state);
        } else if (!state.isPresent || state.isAlert || state.clientsInRound > 0) {
            painter.setPen(Qt::NoPen);
            painter.setBrush(state.isAlert ? scene_.theme.fault : scene_.theme.accent);
            if (!state.isPresent) painter.setBrush(scene_.theme.panel);
            painter.drawEllipse(place->second.disc);
        }
    }
    if (const auto place = map_.seats.find(model().server()); place != map_.seats.end()) {
        const QRectF& disc = place->second.disc;
        paintServer(painter, boxAround(disc.center(), disc.width(), 0.8 * disc.height()), scene_.theme,
                    scene_.bottleneck.kind == BottleneckKind::Server);
    }
}

}  // namespace rondo::ui
