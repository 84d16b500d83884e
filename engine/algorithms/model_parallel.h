#pragma once

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/ports/algorithm.h"
#include "engine/model/model_part.h"

namespace rondo {

/// A divided model: pipeline parallelism (GPipe, Huang et al. 2019; PipeDream and 1F1B, Narayanan et al.
/// 2019, 2021; zero bubble, Qi et al. 2023), tensor parallelism (Megatron-LM, Shoeybi et al. 2019), and
/// replicas of both. Activations are sent to the next part and their gradients back, one message for each
/// micro-batch and border. Ranks that share a layer sum its outputs twice a block, forward and backward.
/// Replicas sum their gradients at the end of a step. With every schedule that ends a batch before its update
/// the weights equal those of the undivided model.
///
/// There is no barrier between steps: a stage begins the next one as soon as its own list is done.
class ModelParallel final : public Algorithm {
  public:
    ModelParallel(const RunSpec& spec, const ModelPlan& model);
    void train(Worker& worker) const override;
    std::vector<DirectedLink> links(std::size_t most) const override;
    std::string picture() const override;
    std::string formula() const override;
    std::int64_t bytesSent(std::span<const BucketRange>, Rank rank, int workers) const override;
    std::int64_t messages(std::span<const BucketRange>, int workers) const override;
    /// 0: exchanges are part of the schedule.
    double exchangeSeconds(const BucketRange&, const NetworkTerms&) const override { return 0; }
    bool overlaps() const override { return false; }
    int roundsPerStep() const override { return 1; }

    const StagePlan& plan() const { return plan_; }
    /// The traffic of one part of the model.
    struct PartTraffic {
        std::int64_t cutElements = 0;  ///< floats a sample that it passes to the next part
        PartSums sums;                 ///< over its tensor ranks
    };
    const PartTraffic& traffic(int part, Step step = Step{0}) const {
        return exchangesAt(step).parts[static_cast<std::size_t>(part)];
    }
    /// The gradients that a tensor rank of this stage sums with its replicas.
    const std::vector<FloatRange>& learning(int stage, Step step = Step{0}) const {
        return exchangesAt(step).learning[static_cast<std::size_t>(stage)];
    }
    /// Payload bytes that a rank sends in that step, if its replica has `samples` samples.
    std::int64_t bytesSentIn(Step step, Rank rank, std::int64_t samples) const;
    /// Messages of all ranks in that step. A micro-batch without samples still sends empty ones.
    std::int64_t messagesIn(Step step) const;

  private:
    void trainBatchByBatch(Worker& worker) const;
    void trainWithoutFlush(Worker& worker) const;
    void sumOverReplicas(Worker& worker, Step step) const;
    template <class Each>
    void eachSum(Step step, int stage, std::int64_t samples, Each&& each) const;

    struct Exchanges {
        std::vector<PartTraffic> parts;
        std::vector<std::vector<FloatRange>> learning;  ///< by stage
    };
    Exchanges exchangesOf(const ModelPlan& model, int frozenLayers) const;
    const Exchanges& exchangesAt(Step step) const { return plan_.frozenAt(step) ? frozen_ : unfrozen_; }

    StagePlan plan_;
    int batch_;
    Exchanges unfrozen_, frozen_;
};

}  // namespace rondo
