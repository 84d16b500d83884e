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
    // The name stands left of the lanes that pass through the header, and the details on their wider side.
    QRectF besideLanes;
    if (const MapLanes::Port& port = lanes_.ports().at(box.site);
        map_.lanesReachSeats && port.connections() > 0 && !site.aggregates) {
        besideLanes = row;
        besideLanes.setLeft(port.middle.x1() + port.width / 2 + 4);
        row.setRight(port.middle.x1() - port.width / 2 - 2);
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
    row.setLeft(row.left() + used + 8);
    paintFittingText(painter, besideLanes.width() > row.width() ? besideLanes : row, details,
                     Qt::AlignRight | Qt::AlignVCenter);
    if (map_.shape.style == SeatStyle::Count && hasRoomForCount)
        paintFittingText(painter, box.grid.adjusted(0, -2, 0, 4), {count, tr("×%1").arg(machines)});
    else if (site.seats.empty() && scene_.editable)
        paintFittingText(painter, box.grid, {tr("Drag machines here"), tr("Drag\nmachines\nhere")});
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
    paintLinks(painter, labels);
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
