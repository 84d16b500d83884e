#include "ui/pages/course/views/network/chunks_stage.h"
#include "ui/pages/course/views/network/derivation_stage.h"
#include "ui/pages/course/views/network/topology_stage.h"
#include "ui/pages/course/views/stage_views.h"

namespace rondo::ui {

StageView* makeNetworkView(std::string_view kind) {
    if (kind == "topology" || kind == "map") return new TopologyStage;
    if (kind == "derivation") return new DerivationStage;
    if (kind == "chunks") return new ChunksStage;
    return nullptr;
}

}  // namespace rondo::ui
