#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <tuple>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/ports/stage.h"
#include "engine/comm/lane_recorder.h"
#include "engine/model/learning_rates.h"
#include "engine/model/model_part.h"
#include "engine/results/step_meters.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/split_backward.h"
#include "engine/training/tensors/weight_stash.h"

namespace rondo {

/// Shared by all ranks of a run whose model is in parts, in addition to SharedRun; outlives them.
struct SharedParts {
    const StagePlan& plan;
    PartCosts costs;
    std::span<const float> initial;  ///< weights of the whole model; empty when modelled
    StageObserver& bubbles;
    LearningRates rates;
};

/// The parts of a model that one rank holds, computed by LibTorch. Modelled weights have no tensors: only
/// time and bytes are counted.
class TorchStage final : public Stage {
  public:
    /// `charge` adds the modelled time of a computation that began at `begin`.
    TorchStage(const RunSpec& spec, const ModelPlan& model, const SharedParts& shared, Rank rank,
               Runtime& runtime, LaneRecorder& lane,
               std::function<void(Picoseconds begin, Picoseconds modelled)> charge);

    /// Starts a step with `samples` of the `globalBatch`. `batch` has only the tensors that the stage needs.
    void begin(Step step, std::int64_t samples, std::int64_t globalBatch, Batch batch);
    bool takesSamples() const { return place_.stage == shared_.plan.stageOf(0); }
    bool takesTargets() const { return place_.stage == shared_.plan.stageOf(lastPart()); }
    struct StepLoss {
        double sum = 0;
        std::int64_t samples = 0;  ///< 0: another rank has the loss
    };
    /// Ends a step and frees what was kept for it.
    StepLoss end(Step step);

    Values input(const StageOp& op) override;
    Values output(const StageOp& op) override;
    Values outputGradient(const StageOp& op) override;
    Values inputGradient(const StageOp& op) override;
    void compute(const StageOp& op, FunctionRef<void(Values)> sum) override;
    std::vector<Values> learning(Step step) override;
    void update(Step step) override;

    Values values();  ///< the weights it holds
    Values gradients();
    /// Copies its weights into those of the whole model.
    void put(std::span<float> whole) const;

    /// Adds the weights after its latest update, the stashed versions and the state of the optimiser. Call it
    /// at the end of a step. Forward passes of later steps are not saved; a restored stage repeats them.
    void save(RankState& into) const;
    /// Restores what the same stage has saved. Before its first step. After BadInput the stage must not be
    /// used.
    void restore(const RankState& from);
    /// Makes a restored stage go through the steps from `first` to before `saved` again, without tensors.
    void replay(Step first, Step saved);
    /// False if the step has only times and sizes.
    bool computes(Step step) const { return weights_ && step >= firstComputed_; }

    const MeshPlace& place() const { return place_; }
    double peakActivations() const { return peakActivations_; }
    std::int64_t weightVersions() const { return peakVersions_; }
    std::int64_t weightDelay() const { return delay_; }

  private:
    struct OpenBatch {
        std::int64_t samples = 0, globalBatch = 0;
        Batch batch;
        double lossSum = 0;
        std::optional<Picoseconds> firstStart;  ///< of its passes
        Picoseconds lastEnd{0};
    };
    /// A micro-batch on one part, from its forward pass to the end of its step.
    struct Micro {
        std::int64_t samples = 0;
        torch::Tensor input, output, outputGradient, inputGradient;
        torch::Tensor loss;  ///< on the last part
        std::optional<SplitBackward> graph;
        StageWeights::Held weights;
        std::vector<float> statistics;  ///< without a flush: the running ones after its forward pass
        std::int64_t version = 0;       ///< of the weights: updates made before it
        bool underWay = false;
    };
    using Key = std::tuple<std::int32_t, std::int32_t, std::int32_t>;  // step, micro-batch, chunk
    class Pieces;

    int lastPart() const { return static_cast<int>(shared_.plan.parts.size()) - 1; }
    int partOf(const StageOp& op) const { return shared_.plan.partOf(place_.stage, op.op.chunk); }
    Micro& microOf(const StageOp& op);
    std::int64_t samplesOf(const StageOp& op) const;
    std::int64_t elementsBehind(int part) const;
    Values valuesOf(Step step, torch::Tensor& tensor, std::int64_t samples, int cut);
    void forward(const StageOp& op, Micro& micro, Phase phase, FunctionRef<void(Values)> sum, bool keep);
    void computeLoss(const StageOp& op, Micro& micro, Phase phase, bool keep);
    void backward(const StageOp& op, Micro& micro, FunctionRef<void(Values)> sum);
    void weightGradients(const StageOp& op, Micro& micro);
    static void sumCounted(Pieces& pieces, std::span<const std::int64_t> sums, std::int64_t samples,
                           FunctionRef<void(Values)> sum);
    void release(Micro& micro);
    bool wantsInputGradient(const StageOp& op) const;
    bool learns(const StageOp& op) const;
    PartCosts::Passes costsOf(const StageOp& op, const Micro& micro) const;
    void countVersions();
    void keepActivation(double share);
    StageShare shareOf(const OpenBatch& batch) const;

    const RunSpec& spec_;
    const ModelPlan& model_;
    const SharedParts& shared_;
    const Rank rank_;
    const MeshPlace place_;
    Runtime& runtime_;
    LaneRecorder& lane_;
    const std::function<void(Picoseconds, Picoseconds)> charge_;

    std::unique_ptr<StageWeights> weights_;  ///< none with modelled weights
    /// The parameters that are trained, and what tensor ranks sum for each part.
    struct Learning {
        std::vector<FloatRange> ranges;
        std::vector<PartSums> sums;  ///< by chunk
    };
    const Learning& learningAt(Step step) const { return shared_.plan.frozenAt(step) ? frozen_ : whole_; }
    Learning whole_, frozen_;  ///< before and after the first layers freeze
    std::optional<WeightStash> stash_;
    std::int64_t updates_ = 0;
    std::int64_t restoredUpdates_ = 0;  ///< in the weights; `updates_` is lower during a replay
    Step firstComputed_{0};
    std::map<std::int32_t, OpenBatch> batches_;  ///< by step
    std::map<Key, Micro> micros_;

    double activations_ = 0, peakActivations_ = 0;
    std::int64_t peakVersions_ = 1, delay_ = 0;

    /// When it computed, since the beginning of the oldest step under way.
    struct Busy {
        Picoseconds begin, end;
    };
    std::deque<Busy> busy_;
};

}  // namespace rondo
