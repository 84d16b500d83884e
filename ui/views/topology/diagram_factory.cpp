#include "engine/model/large/parallel_plan.h"
#include "ui/views/topology/data_parallel_diagram.h"
#include "ui/views/topology/diagram.h"
#include "ui/views/topology/federated_diagram.h"
#include "ui/views/topology/gossip_diagram.h"
#include "ui/views/topology/large_model_diagram.h"
#include "ui/views/topology/local_sgd_diagram.h"
#include "ui/views/topology/mesh_diagram.h"
#include "ui/views/topology/outside_diagram.h"
#include "ui/views/topology/pipeline_diagram.h"
#include "ui/views/topology/serving_diagram.h"
#include "ui/views/topology/zero_diagram.h"

namespace rondo::ui {

std::unique_ptr<Diagram> makeDiagram(const DiagramScene& scene) {
    const AlgorithmTraits traits = traitsOf(scene.spec());
    if (traits.outside) return makeOutsideDiagram(scene);
    if (largeRunOf(scene.spec())) return makeLargeModelDiagram(scene);
    if (traits.layout == RankLayout::Dispatcher) return makeServingDiagram(scene);
    if (traits.sharding) return makeZeroDiagram(scene);
    if (traits.hasClients()) return makeFederatedDiagram(scene);
    if (traits.layout == RankLayout::Neighbours) return makeGossipDiagram(scene);
    if (traits.stepsPerRound > 1) return makeLocalSgdDiagram(scene);
    if (traits.shardsLayers && traits.mesh.data * traits.mesh.tensor == 1) return makePipelineDiagram(scene);
    if (traits.shardsModel()) return makeMeshDiagram(scene);
    return makeDataParallelDiagram(scene);
}

}  // namespace rondo::ui
