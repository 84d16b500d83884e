#pragma once

#include "ui/views/topology/diagram.h"
#include "ui/views/topology/exchange_replay.h"

namespace rondo::ui {

/// What the diagrams of all collectives share: their title, and the messages of the round that is shown.
class CollectiveDiagram : public Diagram {
  public:
    CollectiveDiagram(const DiagramScene& scene, ExchangePlan plan);

    QStringList title() const override;
    QStringList status() const override;
    bool showsTimeSplit() const override { return true; }
    std::optional<std::vector<TravellingMessage>> messages() const override;

  protected:
    /// For the workers that are present at the time cursor.
    const ExchangePlan& plan() const;
    const ExchangeFrame& frame() const;
    virtual QColor colourOf(const Message&) const { return {}; }
    /// With their alerts and those of the links.
    void paintWorkers(QPainter& painter, LabelPlacer& labels) const;
    /// The diameter of nodes that have `room` pixels each.
    double nodeSizeFor(double room) const;

  private:
    struct FrameKey {
        std::optional<double> instant = {};
        quint64 events = 0;
        bool operator==(const FrameKey&) const = default;
    };
    // Caches: painting asks for the frame several times.
    mutable ExchangePlan plan_;
    mutable ExchangeReplay replay_;
    mutable ExchangeFrame frame_;
    mutable FrameKey frameKey_;
};

}  // namespace rondo::ui
