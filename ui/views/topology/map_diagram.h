#pragma once

#include <map>
#include <optional>
#include <vector>

#include "ui/views/topology/diagram.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/map_lanes.h"

namespace rondo::ui {

/// Where the machines are: the switch, the sites with their uplinks, the servers, and a seat for each
/// machine. It is the same picture under every strategy, whose connections are arrows within a site and
/// lanes between sites.
class MapDiagram final : public Diagram {
  public:
    explicit MapDiagram(const DiagramScene& scene);

    const MapModel& model() const { return *model_; }
    const MapLayout& map() const { return map_; }
    const MapLanes& lanes() const { return lanes_; }
    /// The site whose box, uplink or label is there. The switch counts as kNone.
    std::optional<int> siteAt(QPointF point) const;
    /// The seat whose disc is there, or the server whose link is.
    std::optional<int> seatAt(QPointF point) const;

    void continueFrom(const Diagram& previous) override;
    bool follow(const RunStore::Changes& changes) override;
    void paintStatic(QPainter& painter, LabelPlacer& labels) const override;
    void paintLive(QPainter& painter, LabelPlacer& labels) const override;
    QStringList title() const override;
    QStringList status() const override;
    QStringList legend() const override;
    bool showsTimeSplit() const override { return true; }
    QString tipAt(QPointF point) const override;
    std::optional<QPointF> pointOn(LinkId link, double progress) const override;
    QPolygonF trailOf(LinkId link, double progress) const override;

    // For tooltips and screen readers.
    QString describeSeat(int seat) const;
    QString describeSite(const MapSite& site) const;

  private:
    DiagramLayout arrange(const QRectF& area) override;
    const MapSite& siteOf(const MapLayout::Box& box) const;
    QRectF aggregatorBox(const MapLayout::Box& box) const;
    /// Where a seat or an aggregator is drawn. Without a seat of its own, a machine has its site's box.
    DiagramNode nodeOf(int seat) const;
    /// As in MapLanes, for a seat or an aggregator.
    int portOf(int seat) const;
    MapLanes::Connection connectionOf(LinkId pair) const;
    /// The arrow between two seats of one site.
    DiagramLink arcOf(LinkId pair, bool twoWay) const;
    /// The way of a message between two ranks; empty if they have one seat.
    QPolygonF pathOf(LinkId link) const;
    bool showsAllPairs() const;
    bool isLimiting(const MapSite& site) const;

    // map_links.cpp
    void paintPairs(QPainter& painter, std::optional<int> ofSeat) const;
    void paintLane(QPainter& painter, const MapLanes::Lane& lane, const QColor& colour, bool isWhole) const;
    void paintPort(QPainter& painter, LabelPlacer& labels, const MapLanes::Port& port,
                   const ArrowStyle& style) const;
    void paintLinks(QPainter& painter, LabelPlacer& labels) const;
    void paintUplinkLabel(QPainter& painter, LabelPlacer& labels, const MapLayout::Box& box) const;
    std::optional<double> serverUtilisation() const;
    void paintServerOnSwitch(QPainter& painter, LabelPlacer& labels) const;

    // map_painting.cpp
    void paintHeader(QPainter& painter, const MapLayout::Box& box) const;
    void paintSeat(QPainter& painter, int seat, const MapLayout::Seat& place, const SeatState& state) const;
    void paintClients(QPainter& painter, const QRectF& row, int seat, const SeatState& state) const;
    void paintName(QPainter& painter, int seat, const MapLayout::Seat& place) const;
    QRectF textLine(const MapLayout::Seat& place, int line) const;

    std::optional<MapModel> model_;
    MapLayout map_;
    std::vector<LinkId> pairs_;
    MapLanes lanes_;
    mutable std::map<int, QRectF> labels_;  ///< of the uplinks, as they were last painted
};

}  // namespace rondo::ui
