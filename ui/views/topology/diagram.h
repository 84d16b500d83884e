#pragma once

#include <QPainter>
#include <QStringList>
#include <memory>
#include <optional>
#include <vector>

#include "ui/views/topology/diagram_layout.h"
#include "ui/views/topology/diagram_scene.h"
#include "ui/views/topology/label_placer.h"

namespace rondo::ui {

/// A message on its way over a link.
struct TravellingMessage {
    Message message;
    double progress = 0;  ///< 0 at the sender, 1 at the receiver
    QColor colour = {};   ///< invalid for the theme's transfer colour
};

/// The first few thousand messages that are on their way at `seconds` of the run.
std::vector<TravellingMessage> messagesInFlight(const RunStore& run, double seconds);

/// The picture of one strategy. TopologyView makes a new one whenever the run or the settings change, so a
/// constructor can read `scene.spec()` once. The settings may be invalid: `resolved().model()` can throw.
///
/// The view draws everything around the picture (banner, title, status, legend) and on top of it (selection,
/// message dots, drag feedback). Text in the picture goes through the LabelPlacer, which already knows the
/// nodes' boxes. Thread: GUI only.
class Diagram {
  public:
    explicit Diagram(const DiagramScene& scene) : scene_(scene) {}
    virtual ~Diagram() = default;
    Diagram(const Diagram&) = delete;
    Diagram& operator=(const Diagram&) = delete;

    /// Fits the picture into `area`. Called again when the size, the theme or the set of workers changes.
    void layOut(const QRectF& area) { layout_ = arrange(area); }
    const DiagramLayout& layout() const { return layout_; }

    /// Called before the first layout, with the diagram that this one replaces. What an edit has not touched
    /// can then stay in its place. The other's scene has already changed.
    virtual void continueFrom(const Diagram& /*previous*/) {}
    /// Takes a batch of the run's events. Returns true if the layout and the static layer must be renewed.
    virtual bool follow(const RunStore::Changes&) { return false; }
    /// True if the layout depends on the moment, and was made for another one.
    virtual bool isOutdated() const { return false; }
    /// What only changes with the layout. It is cached as pixels, and its labels stay reserved.
    virtual void paintStatic(QPainter&, LabelPlacer&) const {}
    /// What depends on the moment, the measurements or the bottleneck. Painted in every frame.
    virtual void paintLive(QPainter& painter, LabelPlacer& labels) const = 0;

    // Each of these lists alternative wordings, longest first. The view shows the first one that fits.
    /// At the top left: "Ring all-reduce · 4 workers", "Ring all-reduce".
    virtual QStringList title() const = 0;
    /// At the top right: "Reduce-scatter, step 2 of 3".
    virtual QStringList status() const { return {}; }
    /// Below the picture: "Each bar is a chunk; it fills as gradients are summed".
    virtual QStringList legend() const { return {}; }
    /// True if the nodes are drawn by paintWorker. The view then adds the key to their rings' colours.
    virtual bool showsTimeSplit() const { return false; }

    /// The tooltip at `point`. If it is empty, the view describes the node or link there.
    virtual QString tipAt(QPointF) const { return {}; }
    /// Where a message is drawn. By default it follows its link in layout(), and is hidden without one.
    virtual std::optional<QPointF> pointOn(LinkId link, double progress) const;
    /// The way that a message has come, which ends at its pointOn(). Empty if it has no place.
    virtual QPolygonF trailOf(LinkId link, double progress) const;
    /// The messages to draw now, if the diagram chooses them itself. By default the view shows those in
    /// flight at the scene's moment.
    virtual std::optional<std::vector<TravellingMessage>> messages() const { return std::nullopt; }
    /// messages() or that default, without those that wait at a cut link.
    std::vector<TravellingMessage> travellingMessages() const;

  protected:
    virtual DiagramLayout arrange(const QRectF& area) = 0;

    const DiagramScene& scene_;

  private:
    DiagramLayout layout_;
};

/// The diagram for the scene's strategy, chosen by its traits. `scene` must outlive it.
std::unique_ptr<Diagram> makeDiagram(const DiagramScene& scene);

}  // namespace rondo::ui
