#pragma once

#include <QPainter>
#include <QString>
#include <optional>
#include <vector>

#include "ui/views/topology/diagram_layout.h"
#include "ui/views/topology/diagram_scene.h"
#include "ui/views/topology/label_placer.h"

// The shapes that all diagrams share. A typical live layer is paintLinks, paintWorker for each node, then
// paintAlerts, paintWorkerCaption and paintLinkCaptions.

namespace rondo::ui {

struct ArrowStyle {
    QColor colour;
    double width = 1.5;
    bool head = true;   ///< at both ends of a two-way link
    bool halo = false;  ///< the glow around a bottleneck
    bool dashed = false;
    bool cut = false;  ///< a gap with a cross in the middle
};
void paintArrow(QPainter& painter, const DiagramLink& link, const ArrowStyle& style);
/// Grey and thin when idle, purple and thick when busy, and in the fault colour if `alert` is set.
ArrowStyle arrowStyleFor(const Theme& theme, std::optional<double> utilisation, bool alert = false);
/// The style for the link's utilisation, faults and part in the bottleneck.
ArrowStyle arrowStyleOf(const DiagramScene& scene, const DiagramLink& link);
/// The same for a link of `layout`. On the stage, its width is in proportion to its bytes per step.
ArrowStyle arrowStyleIn(const DiagramLayout& layout, const DiagramScene& scene, const DiagramLink& link);
/// Of the link that the arrow stands for, which other arrows may share.
std::optional<double> utilisationOf(const DiagramScene& scene, const DiagramLink& link);
/// The fraction of the bandwidth that the arrow's own messages take. It decides how thick the arrow is.
double trafficFractionOf(const DiagramScene& scene, const DiagramLink& link);
/// Paints all links of the layout in their styles, and reserves their lines.
void paintLinks(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                const DiagramLayout& layout);

/// A circle with the rank's number, inside a ring of its compute, transfer and waiting time. A group is a
/// stack of circles. With a valid `fill`, the circle has that colour and no ring. Includes paintNodeMarks.
void paintWorker(QPainter& painter, const DiagramScene& scene, const DiagramNode& node,
                 const QColor& fill = {});
/// A machine whose number is not a rank of the run, as one that trains clients.
void paintMachine(QPainter& painter, const DiagramScene& scene, const DiagramNode& node,
                  const TimeSplit& shares);
/// A dashed circle with a cross.
void paintAbsentMachine(QPainter& painter, const DiagramScene& scene, const QRectF& box);
/// The mark of a selected node.
void outlineNode(QPainter& painter, const DiagramNode& node, const Theme& theme);
bool isKilled(const DiagramScene& scene, const DiagramNode& node);
/// The marks of a node of any shape: a halo for the bottleneck, and badges for faults and attackers.
void paintNodeMarks(QPainter& painter, const DiagramScene& scene, const DiagramNode& node);
/// Three stacked units that fill `box`, which should be about 5:4.
void paintServer(QPainter& painter, const QRectF& box, const Theme& theme, bool alert = false);
/// A filled circle with an exclamation mark, drawn without text.
void paintAlertBadge(QPainter& painter, QPointF centre, double radius, const Theme& theme);
/// The small rounded square that stands for a message.
void paintMessageDot(QPainter& painter, QPointF centre, const QColor& colour, const Theme& theme);
/// The small box in which links meet.
void paintSwitch(QPainter& painter, const QRectF& box, const Theme& theme);
QColor activityColour(const Theme& theme, Activity activity);

/// Labels for stragglers ("0.25× speed"), attackers, faults and slow links ("10 Mbit/s · 100% used").
void paintAlerts(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                 const DiagramLayout& layout);
/// What a worker is doing ("computing") or mostly does ("waiting 94%"), and its machine. For a group, its
/// ranks.
void paintWorkerCaption(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                        const DiagramNode& node, std::vector<LabelSide> sides = DiagramLabel{}.sides,
                        double maxWidth = DiagramLabel{}.maxWidth);
/// One caption in `centre` for the workers that spend their time alike. Returns their ranks, which is none if
/// the picture shows a moment or the caption does not fit.
std::vector<int> paintCommonCaption(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                                    const DiagramLayout& layout, QPointF centre, LabelTone tone);
/// In a corner, the bandwidth and utilisation of the busiest link that has no alert, or of the NIC that it
/// shares with other links. Also marks relayed links.
void paintLinkCaptions(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                       const DiagramLayout& layout);

/// In one step; empty unless the scene's traffic is known and all workers send the same amount.
std::optional<double> bytesSentByEachWorker(const DiagramScene& scene, const DiagramLayout& layout);

/// Wordings such as "uplink 1 Gbit/s · 87% utilisation", longest first. `name` may be empty.
QStringList linkWordings(const QString& name, double bytesPerSecond, std::optional<double> utilisation,
                         bool perWorker = false);

/// The names and measured links of a class's machines, for a diagram whose nodes have no captions otherwise.
void paintMachineCaptions(QPainter& painter, LabelPlacer& labels, const DiagramScene& scene,
                          const DiagramLayout& layout);

}  // namespace rondo::ui
