#pragma once

#include <vector>

#include "ui/views/topology/collective_diagram.h"

namespace rondo::ui {

/// Any collective on a cluster with racks: a box for each rack, with an uplink to a switch above them. An
/// uplink stands for all links that leave its rack, and shows the busiest of them.
class RackDiagram final : public CollectiveDiagram {
  public:
    using CollectiveDiagram::CollectiveDiagram;

    void paintStatic(QPainter& painter, LabelPlacer& labels) const override;
    void paintLive(QPainter& painter, LabelPlacer& labels) const override;
    QStringList legend() const override;
    std::optional<QPointF> pointOn(LinkId link, double progress) const override;

  private:
    struct Rack {
        DiagramNode racks;                 ///< numbered by rack instead of rank
        std::vector<LinkId> leaving = {};  ///< links to other racks
        DiagramLink uplink = {};           ///< from the top of the box to the switch
    };
    DiagramLayout arrange(const QRectF& area) override;
    void fill(const Rack& rack, DiagramLayout& layout) const;
    void connect(DiagramLayout& layout);
    const Rack* rackOf(int rank) const;
    /// The link that the uplink shows: one with a fault, the bottleneck, or the busiest.
    DiagramLink shownUplink(const Rack& rack) const;
    void paintUplinkLabel(QPainter& painter, LabelPlacer& labels, const DiagramLayout& uplinks) const;

    std::vector<Rack> racks_;
    DiagramLayout inside_;            ///< the layout without its uplinks
    std::vector<DiagramLink> stubs_;  ///< between workers and their rack's uplink
    QRectF switch_;
};

}  // namespace rondo::ui
