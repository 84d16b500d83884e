#include "ui/topology/data_parallel_diagram.h"
#include "ui/topology/diagram.h"

namespace rondo::ui {

std::unique_ptr<Diagram> makeDiagram(const DiagramScene& scene) {
    return makeDataParallelDiagram(scene);
}

}  // namespace rondo::ui
