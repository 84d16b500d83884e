#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <vector>

#include "engine/algorithms/batch_balancer.h"
#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/ports/worker.h"
#include "engine/base/rank_state.h"
#include "engine/comm/lane_recorder.h"
#include "engine/results/rank_figures.h"
#include "engine/results/step_totals.h"
#include "engine/training/ranks/pacer.h"
#include "engine/training/ranks/push_log.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

/// The configured optimiser, without momentum if the compressor already applies it (DGC).
OptimizerSpec updateRule(const RunSpec& spec);

/// Runtime::compute() for `work` that calls LibTorch.
void computeTensors(Runtime& runtime, double flops, FunctionRef<void()> work, FunctionRef<void()> meanwhile);
/// The arithmetic that takes about as long as an optimiser's update, which is limited by memory.
double flopsOfUpdate(std::int64_t parameters);

/// What the roles of a worker have in common, and all that the coordinator sees of them: steps, faults,
/// state and metrics. The runtime measures or simulates time. A shape-only model has no tensors, so only time
/// and bytes are counted.
class TorchWorker : public virtual Worker, public MonitoredWorker {
  public:
    ~TorchWorker() override;
    /// Runs the algorithm until the run ends.
    virtual void train() = 0;

    Rank rank() const override { return rank_; }
    Step step() const override { return step_; }
    bool beginStep() override;
    void synchronise(FunctionRef<void(Communicator&)> exchange) override;
    void compress(double flops) override;

    const Replica* model() override { return replica_.get(); }
    std::span<const float> ownWeights() override {
        return replica_ ? replica_->weights() : std::span<float>();
    }
    void putPart(std::span<float> whole) override { std::ranges::copy(ownWeights(), whole.begin()); }
    /// The weights that the coordinator needs from this worker, where no other one sends the same.
    virtual std::vector<float> copyOfWeights();
    void evaluating(FunctionRef<void()> work) override;
    Picoseconds firstStepBegan() const override { return firstStepBegan_; }
    Picoseconds lastStepEnded() const override { return lastStepEnded_; }
    /// For simulated work that follows the last step.
    void extendLastStep(Picoseconds by) { lastStepEnded_ += by; }
    /// The weights of its replica that are not frozen; only their number if it has no replica.
    Values trainedWeights();
    /// How many steps its weights reflect. The update may precede the end of the step.
    std::int32_t weightsAfter() const {
        return static_cast<std::int32_t>(std::max(stepsDone_, updatedAfter_));
    }
    /// The position of a step in the data.
    DataPlace placeBefore(Step step) const { return batches_.placeAfter(Step{step.value - 1}); }
    /// Calls `then` once the steps before `border` have ended: at once, unless steps overlap. Call it at that
    /// border.
    // NOLINTNEXTLINE(performance-unnecessary-value-param): an override keeps the function.
    virtual void afterSteps(Step /*border*/, std::function<void()> then) { then(); }

    /// Its state after the last completed update. `floats` includes the weights and the state of the
    /// optimiser and the compressor.
    virtual RankState state(bool floats) const;
    /// state(true) without what an interrupted step has already changed. Only for a rank in its own process.
    RankState stateBeforeStep() const;
    bool canUndoStep() const { return undo_.has_value(); }
    /// Throws BadInput for the state of another model or optimiser.
    virtual void restore(const RankState& state);
    /// Continues the metrics of a resumed run. Call it before the first step.
    virtual void goOn(const RankFigures& before);
    /// Also publishes the events that its lanes still hold, so both must be idle.
    virtual RankFigures figures();

    /// Makes a restored worker repeat the steps before `saved` without tensors
    /// (training/coordinator/timing_replay.h).
    virtual void replayUntil(std::int64_t saved) { firstComputed_ = saved; }
    /// The same for the worker of a parameter server. `saved` must outlive it.
    void replayUntil(const WorkerInFlight& saved);
    /// What such a worker has in flight, with its weights as the last tensor. Simulation only.
    WorkerInFlight inFlight() const;
    const PushLog& pushes() const { return pushes_; }

    /// The seconds that it has lost to the CPU since the last call: by waiting for a core, or if it is paced,
    /// by falling behind. Empty in a simulation or a class, and if the system does not measure it.
    std::optional<double> takeCoreWait();

    LaneRecorder& computeLane() { return compute_; }
    /// Records and publishes a fault of this worker or one of its links.
    void publish(const FaultPlan::Struck& struck);
    /// Publishes a step that all workers have ended.
    void publish(const StepTotals::Completed& completed);

  protected:
    TorchWorker(SharedRun& shared, Rank rank);
    /// Called at the end of beginStep().
    virtual void loadBatch() {}
    /// A replica's samples in the current step. Call it once per step: it may exchange measured speeds with
    /// the other workers.
    BatchPlan::Slice takeSlice(int replica);
    /// Null without compression.
    virtual const CompressionTally* compression() const {
        return compressor_ ? &compressor_->tally() : nullptr;
    }
    /// The part of endStep() that follows the report of the loss.
    void reportStep(Step step);
    /// Charges the `modelled` time of a computation that began at `begin`, stretched if a fault slows this
    /// worker.
    void charge(Picoseconds begin, Picoseconds modelled);
    /// Records a blocking call as waiting, unless it returned at once.
    void recordWait(Picoseconds begin, Picoseconds end);
    /// Queues an exchange on the communication lane, and records it under that bucket.
    void postExchange(Bucket bucket, std::function<void(Communicator&)> exchange);
    /// Waits until all queued exchanges have finished.
    void awaitExchanges();
    /// The lane that records exchanges: the compute lane if communication has no thread of its own.
    LaneRecorder& exchangeLane() { return shared_.runtime.sideLaneOverlaps() ? communication_ : compute_; }

    SharedRun& shared_;
    const Rank rank_;
    EventSequence sequence_;
    NullSink nullSink_;  ///< replaces the run's sink if times are those of the clients' devices
    LaneRecorder compute_, communication_;
    const std::unique_ptr<Replica> replica_;  ///< null for a shape-only model, model parallelism and ZeRO
    const std::unique_ptr<Optimizer> optimizer_;
    std::unique_ptr<Compressor> compressor_;  ///< set by a role that compresses its own messages
    BatchPlan batches_;                       ///< of whole global batches if they are divided by speed
    Step step_;
    std::int64_t stepsDone_, updatedAfter_ = 0;
    std::int64_t firstComputed_ = 0;  ///< earlier steps are replayed
    PushLog pushes_;
    RankFigures before_;                    ///< passed to goOn
    std::optional<double> restartSeconds_;  ///< set if a restart loses the current step

  private:
    EventSink& sink() { return hasDeviceTimes(shared_) ? nullSink_ : shared_.sink; }
    /// Waits while the run is paused. Returns false if it ends before that step.
    bool mayBegin(Step step);
    /// Applies the faults planned for this step. Returns false if one kills the worker.
    bool applyFaults();
    void publishCompression(const CompressionTally& tally);
    /// Copies the state that a step changes before its last message, so that a recovery can repeat the step.
    void prepareUndo();

    Pacer pacer_{shared_.runtime, slowMotionOf(shared_.spec)};
    std::optional<double> coreWaitBefore_;   ///< of its thread, at the last takeCoreWait()
    std::optional<BatchBalancer> balancer_;  ///< only if the batch is divided by measured speed
    Picoseconds computed_{0};                ///< in real time, since the last slice was taken
    std::optional<std::int64_t> sliceSize_;  ///< of the last slice
    std::optional<RankState> undo_;          ///< only during a step
    std::vector<FaultHappened> faults_;
    double errorSum_ = 0;  ///< of the compression, over `errors_` steps
    std::int64_t errors_ = 0;
    Picoseconds firstStepBegan_{0}, lastStepEnded_{0};
    std::optional<Picoseconds> slowestStep_ = Picoseconds{0};
    bool began_ = false;
    bool killed_ = false;  ///< before the checkpoint that the run resumes
};

/// The worker for the role that the run's algorithm needs.
std::unique_ptr<TorchWorker> makeWorker(SharedRun& shared, Rank rank);
// Each role has a source file of its own.
std::unique_ptr<TorchWorker> makeWorker(SharedRun&, Rank, const std::unique_ptr<DataParallelAlgorithm>&);
std::unique_ptr<TorchWorker> makeWorker(SharedRun&, Rank, const ModelParallel&);
std::unique_ptr<TorchWorker> makeWorker(SharedRun&, Rank, const Federated&);
std::unique_ptr<TorchWorker> makeWorker(SharedRun&, Rank, const Zero&);

}  // namespace rondo
