#pragma once

#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/model/bucket_plan.h"
#include "engine/model/model_part.h"

namespace rondo {

/// What the ranks of a model-parallel run send in a step, in closed form. It changes when layers are frozen.
class StageTraffic {
  public:
    /// `plan` must outlive it. Throws BadInput if the layers cannot be split across the tensor ranks.
    StageTraffic(const StagePlan& plan, const ModelPlan& model, const CompressionSpec& compression = {});
    const StagePlan& plan() const { return plan_; }

    struct Part {
        std::int64_t cutElements = 0;  ///< activations per sample that go to the next part
        PartSums sums;                 ///< its tensor-parallel all-reduces
    };
    const Part& ofPart(int part, Step step = Step{0}) const {
        return exchangesAt(step).parts[static_cast<std::size_t>(part)];
    }
    /// The sizes of the uncompressed all-reduces between a stage's replicas: its gradients or, if those are
    /// compressed, its running statistics.
    std::vector<std::int64_t> uncompressed(int stage, Step step = Step{0}) const;
    /// The gradients that each tensor rank of a stage all-reduces with its replicas.
    const std::vector<FloatRange>& trainable(int stage, Step step = Step{0}) const {
        return exchangesAt(step).trainable[static_cast<std::size_t>(stage)];
    }
    /// The buckets of those gradients; empty without compression.
    const std::vector<BucketRange>& compressed(int stage, Step step = Step{0}) const {
        return exchangesAt(step).compressed[static_cast<std::size_t>(stage)];
    }
    bool compresses() const { return !std::holds_alternative<NoCompression>(compression_); }
    /// Payload bytes that a rank sends if its replica has `samples` samples.
    std::int64_t bytesSent(Step step, Rank rank, std::int64_t samples) const;
    /// Messages of all ranks. A micro-batch without samples still sends empty messages.
    std::int64_t messages(Step step) const;

  private:
    struct Exchanges {
        std::vector<Part> parts;
        std::vector<std::vector<FloatRange>> trainable;    ///< by stage
        std::vector<std::vector<BucketRange>> compressed;  ///< by stage
        std::vector<std::int64_t> statistics;              ///< by stage
    };
    Exchanges exchangesOf(const ModelPlan& model, int frozenLayers) const;
    const Exchanges& exchangesAt(Step step) const { return plan_.frozenAt(step) ? frozen_ : unfrozen_; }
    template <class Each>
    void eachSum(Step step, int stage, std::int64_t samples, Each&& each) const;

    const StagePlan& plan_;
    const CompressionSpec compression_;
    Exchanges unfrozen_, frozen_;
};

}  // namespace rondo
