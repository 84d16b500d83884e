#pragma once

#include <QString>

#include "ui/topology/diagram_layout.h"
#include "ui/topology/diagram_scene.h"

namespace rondo::ui {

// Plain-text descriptions for tooltips and screen readers.

/// The node's name, layers, faults and time split.
QString describeNode(const DiagramScene& scene, const DiagramNode& node);
/// The link's ends, faults, bandwidth, utilisation and traffic.
QString describeLink(const DiagramScene& scene, const DiagramLink& link);

}  // namespace rondo::ui
