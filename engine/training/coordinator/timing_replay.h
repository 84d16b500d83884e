#pragma once

#include <functional>
#include <memory>
#include <stdexcept>

#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/coordinator/training_monitor.h"
#include "engine/training/ranks/local_ranks.h"
#include "engine/training/ranks/step_gate.h"

namespace rondo {

/// The replayed run did not reach the moment of its checkpoint in the same way as the saved run.
struct ReplayDiverged : std::runtime_error {
    ReplayDiverged() : std::runtime_error("the replay has diverged from the checkpoint") {}
};

/// False if the settings rule out a replay up to this checkpoint. Others, such as the cluster and the faults,
/// are left to the replay, which notices whether they change the past.
bool mayReplay(const Checkpoint& checkpoint, const RunSpec& spec, std::int64_t plannedSteps);
/// The faults of `spec`, and those that struck before the checkpoint although `spec` doesn't list them.
std::vector<FaultSpec> faultsForReplay(const Checkpoint& checkpoint, const RunSpec& spec);
/// What a replay needs of the checkpoint that a run has restarted from.
std::shared_ptr<const Checkpoint> replayOriginOf(const Checkpoint& checkpoint);

/// Resumes a simulated run whose steps overlap, or an SSP run, to the bit.
///
/// Simulated times depend on the sizes of messages, but not on their values. The run therefore starts again
/// with the checkpoint's tensors in place, and its ranks skip all computation before the checkpoint. That
/// rebuilds the queues, the jitter's generator, the faults and the metrics, and costs as much as a shape-only
/// run. No events are published meanwhile. A hash of the times at which workers reach step boundaries proves
/// that the replay has followed the saved run; otherwise a rank throws ReplayDiverged.
///
/// A run that replays nothing uses it too, to mark the moments of its own checkpoints.
///
/// Thread: that of all ranks.
class TimingReplay final : public StepGate, public StepReporter, public EventSink {
  public:
    /// Everything here outlives the TimingReplay.
    struct Run {
        const Checkpoint* target;  ///< the checkpoint to replay up to, if any
        std::shared_ptr<const Checkpoint> origin;
        const Runtime& runtime;
        RunControl& control;
        LocalRanks& ranks;
        StepTotals& totals;
        TrainingMonitor& monitor;
        StepReporter& reporter;
        EventSink& sink;
        /// Called when the first worker is refused a step. From then on the run differs from a longer one.
        std::function<void()> beforeEnd;
    };
    explicit TimingReplay(Run run);

    /// The present moment, without losses and tensors. Only while a worker is at a step boundary.
    ReplayPoint point() const;
    /// The losses of the steps in `history` and of the latest ones.
    ReplayedLosses losses(const std::vector<HistoryEntry>& history) const;
    /// The metrics that a rank starts with: `atOrigin`, except those that depend on values.
    RankFigures figuresToStartWith(Rank rank, RankFigures atOrigin) const;
    /// Tells a restored worker which steps to skip.
    void prepare(TorchWorker& worker) const;

    bool enter(Rank worker, Step step, FunctionRef<bool()> ask) override;
    bool replaying() const override { return replaying_; }

    void addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) override;
    void endStep(TorchWorker& worker, Step step, std::int64_t payloadBytes) override;
    void skip(TorchWorker& worker, Step first, Step next) override;
    void leave(TorchWorker& worker, Step first) override;

    using EventSink::publish;
    bool wantsSamples() const override { return run_.sink.wantsSamples(); }
    void publish(std::span<Event> batch) override;
    void publishPrivately(const Event& event, const Event* standIn) override {
        if (!replaying_) run_.sink.publishPrivately(event, standIn);
    }

  private:
    void followTarget(Step step);

    const Run run_;
    bool replaying_;
    bool ending_ = false;
    std::int64_t arrivals_ = 0;
    std::uint64_t fingerprint_ = 0;
};

}  // namespace rondo
