#pragma once

#include "ui/views/topology/diagram.h"

namespace rondo::ui {

/// The ranks of a script or trace in a circle, with the links that carried messages, and who waits for whom.
std::unique_ptr<Diagram> makeOutsideDiagram(const DiagramScene& scene);

}  // namespace rondo::ui
