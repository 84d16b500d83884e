#pragma once

#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/ports/stage.h"

namespace rondo {

/// Gradient clipping for a model that is divided among ranks. Every rank needs the L2 norm of the whole
/// model's gradient, so the ranks of a replica sum their squared norms: first around the ring of a stage's t
/// tensor ranks, then from the last of the p stages to the first and back. Tensors that all tensor ranks hold
/// are counted once. A replica sends 2t(t−1)p + 2t(p−1) messages of at most one float, and no stage updates
/// before all have finished their backward passes.
class StageClipping {
  public:
    StageClipping(const ModelPlan& model, const StagePlan& plan, double maxNorm);
    /// Call it on every rank, after the replicas have summed their gradients. `tag` must be unused between
    /// the ranks of a replica.
    void clip(PipelineWorker& worker, Tag tag) const;

  private:
    float ownSquaredNorm(std::span<const float> gradients, const MeshPlace& place) const;
    void sumOverStages(Communicator& comm, const MeshPlace& place, Values norm, Tag tag) const;

    MeshShape mesh_;
    double maxNorm_;
    std::vector<std::vector<FloatRange>> sharded_;  ///< by stage: the tensors that its ranks divide
};

/// The payload bytes that a rank sends for clipping in a step, and the messages of all ranks.
std::int64_t clippingBytesSent(const MeshShape& mesh, const MeshPlace& place);
std::int64_t clippingMessages(const MeshShape& mesh);

}  // namespace rondo
