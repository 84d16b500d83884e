#pragma once

#include <span>
#include <vector>

#include "ui/views/topology/diagram_layout.h"
#include "ui/views/topology/diagram_scene.h"

namespace rondo::ui {

/// Divides ascending `ranks` into about `maxNodes` nodes without boxes, each a run of consecutive ranks. As
/// many `outliers` as there is room for get nodes of their own, the first ones first.
std::vector<DiagramNode> groupRanks(std::span<const int> ranks, int maxNodes, std::span<const int> outliers);
/// The same for workers of a scene. A stack holds only workers in the same state: it leaves out those that
/// are not in the run, and a worker with a fault has a node of its own.
std::vector<DiagramNode> groupWorkers(const DiagramScene& scene, std::span<const int> ranks, int maxNodes);

}  // namespace rondo::ui
