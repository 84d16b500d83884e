#pragma once

#include <cstdint>
#include <vector>

#include "engine/model/cost_model.h"
#include "engine/serving/serving_parts.h"

namespace rondo {

/// What answering takes in virtual time, and the bytes that travel. A typed-in time (forward_ms) is that of
/// one batch on one worker, whatever its size, and of a pipeline that of one stage.
class ServingCosts {
  public:
    /// Throws BadInput if so many workers can't share the model. The model outlives this.
    ServingCosts(const RunSpec& spec, const ModelPlan& model);

    const ServingShape& shape() const { return shape_; }
    /// Time of a worker for its layers of a batch.
    Picoseconds compute(Rank worker, std::int64_t samples) const;
    /// Floats a sample that workers with slices of its layers sum, sum by sum.
    const std::vector<std::int64_t>& sums() const { return sums_; }

    // Bytes of a batch: its samples, what a worker passes to the next stage, its answers.
    std::int64_t requestBytes(std::int64_t samples) const;
    std::int64_t passedOnBytes(Rank worker, std::int64_t samples) const;
    std::int64_t responseBytes(std::int64_t samples) const;

  private:
    const ModelPlan& model_;
    const ServingShape shape_;
    const std::vector<ModelPart> parts_;
    const CostModel costs_;
    std::vector<double> shares_;  ///< of its layers' arithmetic that a worker does
    std::vector<std::int64_t> sums_;
};

}  // namespace rondo
