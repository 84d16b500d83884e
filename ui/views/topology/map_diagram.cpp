#include "ui/views/topology/map_diagram.h"

#include <algorithm>

#include "engine/algorithms/topology.h"
#include "engine/spec/sites.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_tips.h"
#include "ui/views/topology/federated_round.h"

namespace rondo::ui {

MapDiagram::MapDiagram(const DiagramScene& scene) : Diagram(scene), model_(scene) {}

void MapDiagram::continueFrom(const Diagram& previous) {
    const auto* other = dynamic_cast<const MapDiagram*>(&previous);
    if (other && scene_.spec().runOn != RunOn::Lab)
        map_ = other->map_;  // a class has other ranks in each run
}

bool MapDiagram::follow(const RunStore::Changes& changes) {
    return changes.state || changes.has<MemberChanged, WorldChanged, ClientsDescribed>() ||
           (pairs_.empty() && !scene_.events().links().empty() && !model().pairs().empty());
}

DiagramLayout MapDiagram::arrange(const QRectF& area) {
    model_.emplace(scene_);
    // The names of a class's machines, which decide their order, arrive before the first step.
    const bool isSettled =
        !map_.boxes.empty() && (scene_.spec().runOn != RunOn::Lab || !scene_.run().steps().empty());
    map_ = MapLayout::of(model(), scene_, area.adjusted(1, 0, -1, -1), isSettled ? &map_ : nullptr);
    pairs_ = model().pairs();
    std::vector<MapLanes::Connection> crossing;
    for (const LinkId pair : pairs_)
        if (portOf(pair.from) != portOf(pair.to)) crossing.push_back(connectionOf(pair));
    lanes_ = MapLanes(map_, crossing, scene_.unit());
    labels_.clear();
    DiagramLayout layout;
    for (const auto& [seat, place] : map_.seats) layout.nodes.push_back(nodeOf(seat));
    if (!map_.serverBox.isEmpty()) layout.nodes.push_back(nodeOf(model().server()));
    return layout;
}

const MapSite& MapDiagram::siteOf(const MapLayout::Box& box) const {
    return model().sites()[static_cast<std::size_t>(box.site) + 1];
}

QRectF MapDiagram::aggregatorBox(const MapLayout::Box& box) const {
    const double height = 0.8 * box.header.height();
    return boxAround({box.header.right() - 0.625 * height, box.header.center().y()}, 1.25 * height, height);
}

DiagramNode MapDiagram::nodeOf(int seat) const {
    if (const MapSite* site = model().siteOfAggregator(seat))
        return {seat, aggregatorBox(*map_.boxOf(site->index)), 1, false};
    const auto place = map_.seats.find(seat);
    if (model().isServer(seat))
        return {seat, place == map_.seats.end() ? map_.serverBox : place->second.disc, scene_.servers(),
                false};
    if (place != map_.seats.end()) return {seat, place->second.disc};
    const MapLayout::Box* box = map_.boxOf(model().siteOf(seat).index);
    return {seat, boxAround((box ? box->box : map_.switchBox).center(), 1, 1)};
}

std::optional<int> MapDiagram::seatAt(QPointF point) const {
    if (const DiagramNode* node = layout().nodeAt(point)) return node->rank;
    if (map_.serverBox.isEmpty()) return std::nullopt;
    // The server's link is the server's too.
    const QRectF link(map_.serverBox.topRight(), QPointF(map_.switchBox.left(), map_.serverBox.bottom()));
    return link.contains(point) ? std::optional(model().server()) : std::nullopt;
}

std::optional<int> MapDiagram::siteAt(QPointF point) const {
    const double reach = 0.5 * scene_.unit();
    if (map_.switchBox.adjusted(-reach, -reach, reach, reach).contains(point)) return kNone;
    for (const auto& [site, label] : labels_)
        if (label.contains(point)) return site;
    const MapLayout::Box* box = map_.boxAt(point);
    return box ? std::optional(box->site) : std::nullopt;
}

int MapDiagram::portOf(int seat) const {
    if (const MapSite* site = model().siteOfAggregator(seat)) return site->index;
    if (model().isServer(seat) && !map_.serverBox.isEmpty()) return MapLanes::kServerPort;
    const int site = model().siteOf(seat).index;
    return map_.boxOf(site) ? site : map_.boxes.front().site;  // a rank that has no seat yet
}

MapLanes::Connection MapDiagram::connectionOf(LinkId pair) const {
    const auto endAt = [this](int seat) {
        MapLanes::End end{portOf(seat), nodeOf(seat)};
        const auto place = map_.seats.find(seat);
        const MapLayout::Box* box = map_.boxOf(end.port);
        end.isReachable = map_.lanesReachSeats && box && place != map_.seats.end();
        if (end.isReachable && place->second.cell.top() > box->grid.top() + 1) end.cell = place->second.cell;
        return end;
    };
    return {pair, endAt(pair.from), endAt(pair.to)};
}

/// Arrows within a row arch over the seats between their ends, and others pass beside the names.
DiagramLink MapDiagram::arcOf(LinkId pair, bool twoWay) const {
    const DiagramNode from = nodeOf(pair.from), to = nodeOf(pair.to);
    const QPointF way = to.box.center() - from.box.center();
    const double length = distanceBetween(way, {});
    if (length < 1) return {pair, from.box.center(), to.box.center()};
    QPointF side = QPointF(way.y(), -way.x()) / length;
    if (side.y() > 0) side = -side;
    const MapLayout::Box* box = map_.boxOf(portOf(pair.from));
    const bool isLevel = std::abs(way.y()) < 1,
               isNeighbour = isLevel && box && length < 1.05 * box->grid.width() / box->columns;
    double bow = std::min(0.6 * map_.shape.disc + 0.04 * length, 2.4 * scene_.unit());
    if (!isLevel) bow = from.round && to.round ? std::min(0.9 * map_.shape.disc, 0.5 * length) : 0;
    return DiagramLink::between(pair, from, to, twoWay, (isNeighbour ? 0 : bow) * side);
}

QPolygonF MapDiagram::pathOf(LinkId link) const {
    const auto seatOf = [this](int rank) {
        return model().siteOfAggregator(rank) ? rank : model().seatOf(rank);
    };
    const LinkId pair{seatOf(link.from), seatOf(link.to)};
    if (nodeOf(pair.from).box == nodeOf(pair.to).box) return {};
    if (portOf(pair.from) == portOf(pair.to)) return arcOf(pair, false).polyline();
    return lanes_.laneOf(connectionOf(pair)).path();
}

std::optional<QPointF> MapDiagram::pointOn(LinkId link, double progress) const {
    const QPolygonF path = pathOf(link);
    if (path.isEmpty()) return std::nullopt;
    const QPointF point = pointAlong(path, progress);
    // Within a site, an arrow may have no way around a name.
    const MapLayout::Box* box = map_.shape.lines > 0 ? map_.boxAt(point) : nullptr;
    const auto hasNameThere = [&](const auto& entry) {
        return textLine(map_.seats.at(entry.first), 0).adjusted(3, 0, -3, 0).contains(point);
    };
    return box && std::ranges::any_of(box->positions, hasNameThere) ? std::nullopt : std::optional(point);
}

QPolygonF MapDiagram::trailOf(LinkId link, double progress) const {
    return startOf(pathOf(link), progress);
}

bool MapDiagram::showsAllPairs() const {
    constexpr std::ptrdiff_t kMaxArrows = 16;
    const auto isInSite = [this](LinkId pair) { return portOf(pair.from) == portOf(pair.to); };
    return map_.shape.style == SeatShape::Style::Tall &&
           std::ranges::count_if(pairs_, isInSite) <= kMaxArrows;
}

bool MapDiagram::isLimiting(const MapSite& site) const {
    constexpr double kAlike = 0.9;
    const double own = model().uplinkUtilisation(site).value_or(0);
    if (scene_.bottleneck.kind != BottleneckKind::Link || scene_.bottleneck.rank || own <= 0) return false;
    const auto isBusier = [&](const MapSite& other) {
        return kAlike * model().uplinkUtilisation(other).value_or(0) > own;
    };
    return scene_.isLimitedByUplinks() && std::ranges::none_of(model().sites(), isBusier);
}

QStringList MapDiagram::title() const {
    const RunSpec& spec = scene_.spec();
    QString strategy = QString::fromStdString(std::string(traitsOf(spec).title));
    if (model().hasClients()) strategy = federatedMethodName(spec);
    if (traitsOf(spec).collective)
        strategy = QString::fromStdString(topologyOf(spec).description).section(u',', 0, 0);
    const std::vector<SeatState> states = model().states();
    const auto all = std::ssize(states), present = std::ranges::count(states, true, &SeatState::isPresent);
    const QString machines = present < all ? tr("%1 of %2 machines").arg(countText(present), countText(all))
                                           : countedText(all, tr("1 machine"), tr("%1 machines"));
    QStringList wordings{tr("%1 · %2").arg(strategy, machines), machines};
    if (const auto sites = std::ssize(model().sites()) - 1; sites > 0 && spec.runOn != RunOn::Lab)
        wordings.prepend(tr("%1, %2").arg(
            wordings.first(), spec.cluster.sites.empty() ? countedText(sites, tr("1 rack"), tr("%1 racks"))
                                                         : countedText(sites, tr("1 site"), tr("%1 sites"))));
    return wordings;
}

QStringList MapDiagram::status() const {
    if (!model().hasClients() || !scene_.hasRun()) return {};
    const FederatedRound round = FederatedRound::at(scene_.run(), scene_.focus.instant());
    if (round.number == kNone) return {};
    const QString number = tr("Round %1").arg(countText(round.number + 1));
    if (round.results.empty()) return {number};
    return {
        tr("%1 · %2 of %3 clients")
            .arg(number, countText(std::ssize(round.results)), countText(clientsOf(scene_.spec())->clients)),
        number};
}

QStringList MapDiagram::legend() const {
    const RunSpec& spec = scene_.spec();
    if (model().sites().size() > 1 && !model().sites().back().uplink)
        return {tr("The uplinks have no effect, because this run's network is not simulated"),
                tr("The uplinks have no effect")};
    if (model().hasClients() && !model().knowsClients())
        return {tr("Each machine trains whichever client of the round is next"),
                tr("Machines take turns with the clients")};
    if (!aggregatingSites(spec).empty() && traitsOf(spec).siteRounds > 1)
        return {tr("Each site averages its own clients, and sends a model to the server every %1 rounds")
                    .arg(traitsOf(spec).siteRounds),
                tr("A global average every %1 rounds").arg(traitsOf(spec).siteRounds)};
    if (pairs_.empty()) return {};
    if (std::ranges::any_of(lanes_.ports(), [](const auto& entry) { return entry.second.isBand(); }))
        return {tr("A band shows its number of connections. Select a machine to see its own"),
                tr("A band shows its number of connections")};
    if (!lanes_.lanes().empty())
        return {tr("Each lane is one connection, and the lanes on an uplink share its bandwidth"),
                tr("Each lane is one connection")};
    if (showsAllPairs()) return {tr("Thin arrows show who sends to whom")};
    return {tr("Select a machine to see to whom it sends"), tr("Select a machine for its arrows")};
}

QString MapDiagram::describeSeat(int seat) const {
    const MapSite& site = model().siteOf(seat);
    const QString heading =
        site.index == kNone ? model().name(seat) : tr("%1, in %2").arg(model().name(seat), site.name);
    if (model().isServer(seat))
        return heading + u'\n' + describeLink(scene_, {{seat, seat}}).section(u'\n', 1);
    if (!model().hasClients() || model().seatsAreClients()) return describeNode(scene_, {seat}, heading);
    const auto position = std::ranges::lower_bound(model().machines(), seat) - model().machines().begin();
    const SeatState state = model().states().at(static_cast<std::size_t>(position));
    QStringList lines{heading, state.note};
    if (const MeasuredMachine* machine = scene_.machineOf(seat))
        lines << QString::fromStdString(machine->text());
    if (state.clients > 0) lines << countedText(state.clients, tr("1 client"), tr("%1 clients"));
    if (state.clients > 0 && scene_.hasRun())
        lines.last() += tr(", %1 in this round").arg(state.clientsInRound);
    lines.removeAll(QString());
    return lines.join(u'\n');
}

QString MapDiagram::describeSite(const MapSite& site) const {
    const auto machines =
        std::ranges::count_if(site.seats, [this](int seat) { return !model().isServer(seat); });
    QStringList lines{site.name, countedText(machines, tr("1 machine"), tr("%1 machines"))};
    if (site.uplink) lines << tr("Uplink of %1").arg(bandwidthText(*site.uplink));
    if (const auto port = lanes_.ports().find(site.index);
        site.index != kNone && port != lanes_.ports().end())
        lines
            << tr("Connections: %1 out, %2 in").arg(countText(port->second.out), countText(port->second.in));
    if (const auto busy = model().uplinkUtilisation(site))
        lines << (scene_.hasRun() ? tr("%1 utilisation") : tr("%1 utilisation (predicted)"))
                     .arg(shortPercentText(*busy));
    if (site.medium) lines << tr("Shared medium of %1").arg(bandwidthText(*site.medium));
    if (site.aggregates) lines << tr("An aggregator averages its clients");
    if (scene_.spec().runOn == RunOn::Lab) lines << tr("A class's network is measured, and cannot be edited");
    return lines.join(u'\n');
}

QString MapDiagram::tipAt(QPointF point) const {
    if (const auto seat = seatAt(point)) return describeSeat(*seat);
    const auto site = siteAt(point);
    return site ? describeSite(model().sites()[static_cast<std::size_t>(*site) + 1]) : QString();
}

}  // namespace rondo::ui
