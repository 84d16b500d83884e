#pragma once

#include <QPolygonF>
#include <map>
#include <span>
#include <vector>

#include "ui/views/topology/diagram_layout.h"
#include "ui/views/topology/map_layout.h"

namespace rondo::ui {

/// The path of each connection that leaves its site: from the sender through its uplink, along the switch,
/// and through the other uplink to the receiver. Each has a lane of its own on an uplink with few
/// connections.
class MapLanes {
  public:
    static constexpr int kMaxLanes = 8;
    /// The port of a server on the switch. The other ports are called like their sites.
    static constexpr int kServerPort = -2;

    /// One end of a connection.
    struct End {
        int port = kNone;
        DiagramNode node = {};
        QRectF cell = {};         ///< empty unless a lane must pass between other seats to reach it
        bool isReachable = true;  ///< otherwise its lanes end at its site's box
    };
    struct Connection {
        LinkId link;
        End from, to;
    };
    /// An uplink, or the link of a server on the switch.
    struct Port {
        QLineF middle;  ///< towards the switch
        int out = 0, in = 0;
        double width = 0;

        int connections() const { return out + in; }
        bool isBand() const { return connections() > kMaxLanes; }
    };
    /// From a machine to the switch.
    struct Leg {
        int port = kNone;
        QPolygonF points = {};
        QLineF onPort = {};
    };
    struct Lane {
        Leg from, to;
        QPolygonF inSwitch = {};  ///< between the last points of the two legs, which it includes

        QPolygonF path() const;
    };

    MapLanes() = default;
    /// The ends of each connection must have different ports. `unit` is the height of a line of text.
    MapLanes(const MapLayout& layout, std::span<const Connection> connections, double unit);

    const std::map<int, Port>& ports() const { return ports_; }
    /// Those that have a place of their own on at least one port.
    const std::map<LinkId, Lane>& lanes() const { return lanes_; }
    /// Any connection takes the middle of a port on which it has no place of its own.
    Lane laneOf(const Connection& connection) const;

  private:
    /// A connection's place on one port.
    struct Place {
        double offset = 0;     ///< from the middle of the port
        double turn = 0.5;     ///< where it turns towards its machine, from 0 at the header to 1 at the seats
        double atMachine = 0;  ///< from the middle of its machine, as a fraction of that
    };
    std::map<std::pair<LinkId, int>, Place> placesOn(int port, std::span<const Connection> connections) const;
    Leg legOf(const End& end, const Place& place) const;
    void join(Lane& lane, double height) const;
    void assignTracks();

    const MapLayout* layout_ = nullptr;
    std::map<int, Port> ports_;
    std::map<LinkId, Lane> lanes_;
};

}  // namespace rondo::ui
