#include <algorithm>
#include <map>

#include "engine/training/ranks/torch_representative.h"
#include "engine/training/ranks/torch_stage.h"
#include "engine/training/ranks/torch_worker.h"

namespace rondo {

namespace {

class TorchPipelineWorker final : public TorchWorker, public PipelineWorker {
  public:
    TorchPipelineWorker(SharedRun& shared, Rank rank, const ModelParallel& algorithm)
        : TorchWorker(shared, rank),
          algorithm_(algorithm),
          stage_(shared.spec, shared.model, *shared.parts, rank, shared.runtime, compute_,
                 [this](Picoseconds begin, Picoseconds modelled) { charge(begin, modelled); }) {
        compressor_ = makeCompressor(shared.spec, rank, algorithm.compressedBuckets(rank));
    }
    void train() override { algorithm_.train(*this); }

    Stage& stage() override { return stage_; }
    Values gradients() override { return stage_.gradients(); }
    Compressor* compressor() override { return compressor_.get(); }
    Communicator& network() override { return shared_.runtime.communicator(rank_, Lane::Compute); }
    void await(Rank peer, const StageOp& op, FunctionRef<void(Communicator&)> receive) override {
        compute_.at(op.step.value);
        compute_.onMicroBatch(op.op.microBatch, algorithm_.plan().chunks() > 1 ? op.op.chunk : kNone);
        compute_.awaits(peer);
        compute_.exchange(network(), Phase::Wait, receive);
        compute_.awaits(Rank{kNone});
    }
    void finishSends(FunctionRef<void(Communicator&)> finish) override {
        compute_.exchange(network(), std::nullopt, finish);
    }
    void endStep() override {
        const Step oldest{static_cast<std::int32_t>(stepsDone_)};
        const auto [lossSum, samples] = stage_.end(oldest);
        shared_.reporter.addLoss(rank_, oldest, lossSum, samples);
        reportStep(oldest);
        while (!afterSteps_.empty() && afterSteps_.begin()->first.value <= stepsDone_)
            afterSteps_.extract(afterSteps_.begin()).mapped()();
    }
    void afterSteps(Step border, std::function<void()> then) override {
        if (stepsDone_ >= border.value) return then();
        afterSteps_.emplace(border, std::move(then));
    }
    void replayUntil(std::int64_t saved) override {
        TorchWorker::replayUntil(saved);
        stage_.replay(shared_.start.step, Step{static_cast<std::int32_t>(saved)});
    }

    std::span<const float> ownWeights() override { return stage_.values().floats(); }
    void putPart(std::span<float> whole) override { stage_.put(whole); }
    RankState state(bool floats) const override {
        RankState state = TorchWorker::state(floats);
        if (floats) stage_.save(state);
        return state;
    }
    void restore(const RankState& state) override {
        TorchWorker::restore(state);
        stage_.restore(state);
    }
    RankFigures figures() override {
        RankFigures figures = TorchWorker::figures();
        figures.peakActivations = std::max(before_.peakActivations, stage_.peakActivations());
        figures.weightVersions = std::max(before_.weightVersions, stage_.weightVersions());
        figures.weightDelay = std::max(before_.weightDelay, stage_.weightDelay());
        return figures;
    }

  private:
    /// Only the first stage needs the inputs, and only the last needs the targets.
    void loadBatch() override {
        const BatchPlan::Slice slice = takeSlice(stage_.place().data);
        Batch batch;
        if ((stage_.takesSamples() || stage_.takesTargets()) && stage_.computes(step_))
            compute_.span(Phase::Load, [&] { batch = batchOf(shared_.data.train, slice.samples); });
        if (!stage_.takesSamples()) batch.inputs.reset();
        if (!stage_.takesTargets()) batch.targets.reset(), batch.answers.reset();
        if (stage_.computes(step_))
            batch = randomised(std::move(batch), shared_.spec, step_.index(), slice.samples);
        stage_.begin(step_, std::ssize(slice.samples), slice.globalBatch, std::move(batch));
    }

    const ModelParallel& algorithm_;
    TorchStage stage_;
    std::multimap<Step, std::function<void()>> afterSteps_;
};

}  // namespace

std::unique_ptr<TorchWorker> makeWorker(SharedRun& shared, Rank rank, const ModelParallel& algorithm) {
    if (traitsOf(shared.spec).represented) return makeRepresentative(shared, rank, algorithm);
    return std::make_unique<TorchPipelineWorker>(shared, rank, algorithm);
}

}  // namespace rondo
