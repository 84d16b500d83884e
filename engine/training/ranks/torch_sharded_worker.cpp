#include <limits>
#include <optional>
#include <utility>

#include "engine/algorithms/shard_label.h"
#include "engine/algorithms/shard_times.h"
#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/training/ranks/interrupted_state.h"
#include "engine/training/ranks/torch_worker.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/model_shard.h"
#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

class TorchShardedWorker final : public TorchWorker, public ShardedWorker {
  public:
    TorchShardedWorker(SharedRun& shared, Rank rank, const Zero& algorithm)
        : TorchWorker(shared, rank), algorithm_(algorithm), layout_(algorithm.layout()) {
        if (!shared.spec.weights.modelled)
            shard_.emplace(shared.model, layout_, rank, shared.spec.optimizer, shared.initial,
                           static_cast<std::uint64_t>(shared.spec.seed));
    }
    void train() override { algorithm_.train(*this); }
    void endStep() override { reportStep(step_); }

    void forward(int layer, int microBatch) override {
        pass(Phase::Forward, layer, microBatch, times_->forward(layer, microBatch), [&] {
            if (!computes(microBatch)) return;
            const Batch& batch = microBatches_[static_cast<std::size_t>(microBatch)];
            flowing_ = shard_->layer(layer).forward(layer == 0 ? batch.inputs : flowing_, batch.keys);
            if (layer + 1 == layout_.layers()) computeLoss(batch);
        });
        if (layer + 1 == layout_.layers() && microBatch == split_.last())
            shared_.reporter.addLoss(rank_, step_, lossSum_, std::ssize(slice_.samples));
    }

    /// LibTorch computes both gradients in one pass, so only a modelled pass spends time here.
    void backwardInput(int layer, int microBatch) override {
        const Picoseconds time = times_->backwardInput(layer, microBatch);
        if (hasModelledCompute(shared_.spec) && time.count() > 0)
            pass(Phase::BackwardInput, layer, microBatch, time, [] {});
    }

    void backwardWeight(int layer, int microBatch) override {
        const Phase phase = hasModelledCompute(shared_.spec) ? Phase::BackwardWeight : Phase::BackwardInput;
        pass(phase, layer, microBatch, times_->backwardWeight(layer, microBatch), [&] {
            if (computes(microBatch)) flowing_ = shard_->layer(layer).backward(flowing_);
            if (shard_ && microBatch == split_.last()) shard_->layer(layer).sendStatistics();
        });
    }

    Values parametersToGather(int layer) override {
        return shard_ ? Values(shard_->layer(layer).parametersToGather()) : sizeOf(layout_.layer(layer));
    }
    Values wholeGradients(int layer) override {
        return shard_ ? Values(shard_->layer(layer).wholeGradients()) : sizeOf(layout_.layer(layer));
    }
    void keepOwnGradients(int layer) override {
        if (shard_) shard_->layer(layer).keepOwnGradients();
    }
    Values ownGradients(int layer) override {
        return shard_ ? Values(shard_->layer(layer).ownGradients()) : sizeOf(layout_.chunk(layer, rank_));
    }
    void freeParameters(int layer) override {
        if (shard_) shard_->layer(layer).freeParameters();
    }
    void freeGradients(int layer) override {
        if (shard_) shard_->layer(layer).freeGradients();
    }

    Values squaredGradientNorm() override {
        if (!shard_) return Values::counted(1);
        squaredNorm_ = static_cast<float>(shard_->squaredGradientNorm());
        return std::span(&squaredNorm_, 1);
    }

    void update() override {
        compute_.span(Phase::Update, [&] {
            const Picoseconds begin = shared_.runtime.now();
            computeTensors(
                shared_.runtime,
                shard_ ? flopsOfUpdate(shared_.model.trainedParameters() / shared_.spec.workers) : 0,
                [&] {
                    if (shard_) updateShard();
                },
                [&] {
                    updatedAfter_ = std::int64_t{step_.value} + 1;
                    charge(begin, times_->update());
                });
        });
    }

    void communicate(Bucket bucket, std::function<void(Communicator&)> exchange) override {
        postExchange(bucket, std::move(exchange));
    }
    void finishCommunication() override { awaitExchanges(); }

    std::vector<float> copyOfWeights() override {
        return shard_ && layout_.suppliesWeights(rank_) ? shard_->heldParameters() : std::vector<float>();
    }
    void putPart(std::span<float> whole) override {
        if (const std::vector<float> held = copyOfWeights(); !held.empty())
            layout_.ofParameters().putShard(held, rank_, whole);
    }

    RankState state(bool floats) const override {
        RankState saved{weightsAfter(), {}, {}};
        if (floats && shard_) shard_->save(saved);
        if (updatedAfter_ > stepsDone_) saved.counts.emplace_back(kNotGathered, 1);
        return saved;
    }
    void restore(const RankState& saved) override {
        if (shard_) shard_->restore(saved);
    }

  private:
    static Values sizeOf(const FloatRange& range) {
        return Values::counted(static_cast<std::size_t>(range.size()));
    }
    bool computes(int microBatch) const { return shard_ && split_.size(microBatch) > 0; }

    void loadBatch() override {
        const std::size_t samplesBefore = slice_.samples.size();
        slice_ = takeSlice(rank_.value);
        split_ = Accumulation(std::ssize(slice_.samples), shared_.spec.accumulation);
        if (!times_ || slice_.samples.size() != samplesBefore)
            times_.emplace(shared_.costs, shared_.model, layout_, rank_, split_);
        lossSum_ = shard_ ? 0 : std::numeric_limits<double>::quiet_NaN();
        if (!shard_) return;
        compute_.span(Phase::Load, [&] {
            shard_->beginStep();
            microBatches_.assign(static_cast<std::size_t>(split_.count()), {});
            for (int i = 0; i < split_.count(); ++i) {
                if (!computes(i)) continue;
                const auto samples = slice_.samples.subspan(static_cast<std::size_t>(split_.begin(i)),
                                                            static_cast<std::size_t>(split_.size(i)));
                microBatches_[static_cast<std::size_t>(i)] =
                    randomised(batchOf(shared_.data.train, samples), shared_.spec, step_.index(), samples);
            }
        });
    }

    /// Of a simulated pass, in which backwardWeight() computes both gradients.
    double flopsOf(Phase phase, int layer, int microBatch) const {
        if (!computes(microBatch) || phase == Phase::BackwardInput) return 0;
        return (phase == Phase::Forward ? 1 : 2) * static_cast<double>(split_.size(microBatch)) *
               shared_.model.layers[static_cast<std::size_t>(layer)].forwardFlops();
    }

    /// Runs `work` as the span of one layer's pass. At full speed a backward pass is fused.
    void pass(Phase phase, int layer, int microBatch, Picoseconds modelled, FunctionRef<void()> work) {
        compute_.at(step_.value, ShardLabel{ShardWork::Compute, layer}.bucket().value);
        if (split_.count() > 1) compute_.onMicroBatch(microBatch, kNone);
        const Picoseconds begin = shared_.runtime.now();
        const ParallelPass parallel;
        computeTensors(shared_.runtime, flopsOf(phase, layer, microBatch), work,
                       [&] { charge(begin, modelled); });
        compute_.record(phase, begin, shared_.runtime.now(),
                        phase == Phase::BackwardInput && !hasModelledCompute(shared_.spec));
        compute_.onMicroBatch(kNone, kNone);
        compute_.at(step_.value);
    }

    /// Replaces the model's outputs by their gradient.
    void computeLoss(const Batch& batch) {
        const torch::Tensor outputs = flowing_.requires_grad_(true);
        const torch::Tensor sum =
            trainingLossSum(shared_.spec.distill, shared_.model.loss, outputs, batch.targets, batch.answers);
        lossSum_ += sum.item<float>();
        (sum / static_cast<double>(slice_.globalBatch)).backward();
        flowing_ = outputs.grad();
    }

    void updateShard() {
        if (const auto maxNorm = shared_.spec.clipNorm)
            for (int layer = 0; layer < layout_.layers(); ++layer)
                clipGradientShard(shard_->layer(layer).ownGradients(), squaredNorm_, *maxNorm);
        shard_->update(shared_.rates.factor(step_.value));
    }

    const Zero& algorithm_;
    const ShardLayout& layout_;
    std::optional<ModelShard> shard_;  ///< empty for a shape-only model

    // The current step.
    BatchPlan::Slice slice_;
    Accumulation split_{0, 1};
    std::optional<ShardTimes> times_;
    std::vector<Batch> microBatches_;
    torch::Tensor flowing_;  ///< between two layers: activations, and in the backward pass their gradient
    double lossSum_ = 0;
    float squaredNorm_ = 0;
};

}  // namespace

std::unique_ptr<TorchWorker> makeWorker(SharedRun& shared, Rank rank, const Zero& algorithm) {
    return std::make_unique<TorchShardedWorker>(shared, rank, algorithm);
}

}  // namespace rondo
