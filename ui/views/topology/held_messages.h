#pragma once

#include <QPainter>
#include <QPolygonF>
#include <span>
#include <vector>

#include "ui/views/topology/diagram.h"

namespace rondo::ui {

/// A message at a moment that stands still, where no motion shows its direction.
struct HeldMessage {
    QPolygonF trail;  ///< from its sender to where it is now
    double bytes = 0;
    double progress = 0;  ///< 1 once it has arrived
    QColor colour = {};   ///< invalid for the theme's transfer colour
};

/// More messages than this are too many for trails.
inline constexpr std::size_t kMaxHeldMessages = 32;

/// Each message is an arrow as long as the part that has arrived, and has a tick once it is complete. One
/// message of each size gets a label.
void paintHeldMessages(QPainter& painter, LabelPlacer& labels, const Theme& theme,
                       std::span<const HeldMessage> messages);

/// The messages of the step at `seconds` that have arrived, and that belong to the same gather or scatter as
/// one of those in flight.
std::vector<Message> arrivedBeside(std::span<const TravellingMessage> inFlight, const RunStore& run,
                                   double seconds);

/// Those in flight and those that have arrived beside them. Of too many messages, one stands for all.
std::vector<HeldMessage> heldMessagesOf(const Diagram& diagram, const DiagramScene& scene,
                                        std::span<const TravellingMessage> travelling);

}  // namespace rondo::ui
