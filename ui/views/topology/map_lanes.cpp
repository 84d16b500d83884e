#include "ui/views/topology/map_lanes.h"

#include <algorithm>
#include <cmath>

namespace rondo::ui {

QPolygonF MapLanes::Lane::path() const {
    QPolygonF whole = from.points + inSwitch;
    std::copy(to.points.rbegin(), to.points.rend(), std::back_inserter(whole));
    return whole;
}

MapLanes::MapLanes(const MapLayout& layout, std::span<const Connection> connections, double unit)
    : layout_(&layout) {
    for (const MapLayout::Box& box : layout.boxes) ports_[box.site].middle = {box.way[0], box.way[1]};
    const double level = layout.switchBox.center().y();
    if (!layout.serverBox.isEmpty())
        ports_[kServerPort].middle = {layout.serverBox.right(), level, layout.switchBox.left(), level};
    for (const Connection& connection : connections) {
        ++ports_.at(connection.from.port).out;
        ++ports_.at(connection.to.port).in;
    }
    std::map<std::pair<LinkId, int>, Place> places;
    for (auto& [index, port] : ports_) {
        const double room = index == kServerPort ? layout.serverBox.height() : layout.boxOf(index)->laneRoom;
        port.width = std::min(room, port.isBand() ? 1.7 * unit : kLanePitch * unit * port.connections());
        if (!port.isBand()) places.merge(placesOn(index, connections));
    }
    for (const auto& [link, from, to] : connections) {
        if (ports_.at(from.port).isBand() && ports_.at(to.port).isBand()) continue;
        lanes_[link] = {legOf(from, places[{link, from.port}]), legOf(to, places[{link, to.port}])};
    }
    assignTracks();
}

/// The lanes have the order of their machines, and the outer ones turn first, so that they do not cross.
std::map<std::pair<LinkId, int>, MapLanes::Place> MapLanes::placesOn(
    int port, std::span<const Connection> connections) const {
    struct User {
        LinkId link;
        const End *own, *other;
        bool isOutgoing;
    };
    std::vector<User> users;
    for (const Connection& one : connections) {
        if (one.from.port == port) users.push_back({one.link, &one.from, &one.to, true});
        if (one.to.port == port) users.push_back({one.link, &one.to, &one.from, false});
    }
    const auto placeOf = [](const End* end) { return end->node.box.center().x(); };
    std::ranges::sort(users, {}, [&](const User& user) {
        return std::tuple(placeOf(user.own), user.own->node.rank, -placeOf(user.other), user.isOutgoing);
    });
    const Port& shared = ports_.at(port);
    const auto count = static_cast<double>(users.size());
    const auto onLeft = static_cast<double>(std::ranges::count_if(
        users, [&](const User& user) { return placeOf(user.own) < shared.middle.x1(); }));
    const double turns = std::max(onLeft, count - onLeft);
    std::map<std::pair<LinkId, int>, Place> places;
    std::map<int, double> earlierAt;  // by machine
    for (double index = 0; const User& user : users) {
        const int rank = user.own->node.rank;
        const auto ofMachine = static_cast<double>(
            std::ranges::count_if(users, [rank](const User& other) { return other.own->node.rank == rank; }));
        const double fromOutside = index < onLeft ? index : count - 1 - index;
        places[{user.link, port}] = {((index + 0.5) / count - 0.5) * shared.width,
                                     (fromOutside + 0.5) / turns,
                                     0.7 * ((earlierAt[rank]++ + 0.5) / ofMachine - 0.5)};
        ++index;
    }
    return places;
}

MapLanes::Leg MapLanes::legOf(const End& end, const Place& place) const {
    const QPointF shift = end.port == kServerPort ? QPointF(0, place.offset) : QPointF(place.offset, 0);
    Leg leg{end.port, {}, ports_.at(end.port).middle.translated(shift)};
    const MapLayout::Box* box = layout_->boxOf(end.port);
    if (box && end.isReachable) {
        const QRectF& disc = end.node.box;
        const double turn = std::lerp(box->header.bottom() + 2, box->grid.top() - 2, place.turn);
        const double along = place.atMachine * disc.width(), radius = disc.width() / 2;
        const double rise = end.node.round ? std::sqrt(radius * radius - along * along) : disc.height() / 2;
        QPointF foot(disc.center().x() + along, disc.center().y() - rise);
        if (!end.cell.isEmpty()) {
            const bool passesLeft = disc.center().x() > leg.onPort.x1();
            const double gutter = (passesLeft ? end.cell.left() : end.cell.right()) + 6 * place.atMachine;
            leg.points << disc.center() + QPointF(passesLeft ? -rise : rise, along);
            foot = {gutter, disc.center().y() + along};
        }
        leg.points << foot << QPointF(foot.x(), turn) << QPointF(leg.onPort.x1(), turn);
    }
    leg.points << leg.onPort.p1() << leg.onPort.p2();
    if (box) leg.points += box->way.mid(2);
    return leg;
}

void MapLanes::join(Lane& lane, double height) const {
    const QPointF from = lane.from.points.back(), to = lane.to.points.back();
    if (lane.from.port == kServerPort) height = from.y();
    if (lane.to.port == kServerPort) height = to.y();
    lane.inSwitch = {from, {from.x(), height}, {to.x(), height}, to};
}

/// Within the switch, a shorter lane runs below those that pass over it.
void MapLanes::assignTracks() {
    struct Crossing {
        Lane* lane;
        double left, right;
        int track = 0;
    };
    std::vector<Crossing> crossings;
    for (auto& [link, lane] : lanes_) {
        const double from = lane.from.points.back().x(), to = lane.to.points.back().x();
        crossings.push_back({&lane, std::min(from, to), std::max(from, to)});
    }
    std::ranges::stable_sort(crossings, {}, [](const Crossing& one) { return one.right - one.left; });
    int tracks = 1;
    for (auto crossing = crossings.begin(); crossing != crossings.end(); ++crossing) {
        const auto takesItsTrack = [&](const Crossing& other) {
            return other.track == crossing->track && other.left <= crossing->right &&
                   crossing->left <= other.right;
        };
        while (std::any_of(crossings.begin(), crossing, takesItsTrack)) ++crossing->track;
        tracks = std::max(tracks, crossing->track + 1);
    }
    const QRectF& inside = layout_->switchBox;
    for (const Crossing& crossing : crossings)
        join(*crossing.lane, std::lerp(inside.bottom(), inside.top(), (crossing.track + 1.0) / (tracks + 1)));
}

MapLanes::Lane MapLanes::laneOf(const Connection& connection) const {
    if (const auto own = lanes_.find(connection.link); own != lanes_.end()) return own->second;
    Lane lane{legOf(connection.from, {}), legOf(connection.to, {})};
    join(lane, layout_->switchBox.center().y());
    return lane;
}

}  // namespace rondo::ui
