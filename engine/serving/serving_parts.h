#pragma once

#include <vector>

#include "engine/base/ids.h"
#include "engine/model/model_part.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// How the workers of a run that serves share its model.
struct ServingShape {
    int replicas = 1, stages = 1, tensor = 1;
    int workersOfReplica() const { return stages * tensor; }
    Rank firstOf(int replica) const { return Rank{replica * workersOfReplica()}; }
    int stageOf(Rank worker) const { return worker.value % workersOfReplica() / tensor; }
    int tensorOf(Rank worker) const { return worker.value % tensor; }
};
ServingShape servingShape(const RunSpec& spec);

/// The layers that each worker holds, by rank. Stages are cut so that the one with the most arithmetic has as
/// little as possible. With a typed-in time (forward_ms) there may be more stages than layers: the last ones
/// have none. Throws BadInput, naming the setting, if so many workers can't share this model.
std::vector<ModelPart> servingParts(const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
